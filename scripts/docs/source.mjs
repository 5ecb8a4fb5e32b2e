// @ts-check
// Reads what the packages do not export from their source text. Paths begin below packages/.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { root } from '../shared/checkout.mjs';
import { publishedPackages } from '../shared/workspaces.mjs';

const packages = join(root, 'packages');

/** @type {(path: string) => string} */
export const readSource = (path) => readFileSync(join(packages, path), 'utf8');

/** @type {(path: string) => ts.SourceFile} */
export const parse = (path) => ts.createSourceFile(path, readSource(path), ts.ScriptTarget.Latest, true);

/**
 * The files of the servers and command lines that contain a pattern.
 * @type {(pattern: RegExp) => ts.SourceFile[]}
 */
export const sourcesWith = (pattern) =>
  publishedPackages()
    .filter((name) => name !== 'portal')
    .flatMap((name) =>
      readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' }).map((file) => `${name}/src/${file}`),
    )
    .filter((path) => path.endsWith('.ts') && !path.includes('/testing/') && pattern.test(readSource(path)))
    .toSorted()
    .map(parse);

/** @type {(node: ts.Node) => ts.Node[]} */
export const descendantsOf = (node) => {
  /** @type {ts.Node[]} */
  const found = [];
  node.forEachChild((child) => void found.push(child, ...descendantsOf(child)));
  return found;
};

/** @type {(file: ts.SourceFile, name: string) => ts.VariableDeclaration | undefined} */
export const findConstant = (file, name) =>
  file.statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => declarationList.declarations)
    .find((declaration) => declaration.name.getText() === name);

/** @type {(node: ts.Node | undefined, name: string) => ts.Expression | undefined} */
export const findProperty = (node, name) =>
  node && ts.isObjectLiteralExpression(node)
    ? node.properties.filter(ts.isPropertyAssignment).find((property) => property.name.getText() === name)?.initializer
    : undefined;

/**
 * The value of a literal, a product, or a constant of the same file. Undefined for anything else.
 * @type {(node: ts.Node | undefined) => string | number | undefined}
 */
export const valueOf = (node) => {
  if (!node) return undefined;
  if (ts.isStringLiteralLike(node)) return node.text;
  if (ts.isNumericLiteral(node)) return Number(node.text);
  if (ts.isIdentifier(node)) return valueOf(findConstant(node.getSourceFile(), node.text)?.initializer);
  if (!ts.isBinaryExpression(node) || node.operatorToken.kind !== ts.SyntaxKind.AsteriskToken) return undefined;
  const [left, right] = [valueOf(node.left), valueOf(node.right)];
  return typeof left === 'number' && typeof right === 'number' ? left * right : undefined;
};

/**
 * The value of `name` or `name.property`. Throws if the file has no such constant.
 * @type {(path: string, name: string) => string | number}
 */
export const readConstant = (path, name) => {
  const [constant = '', ...properties] = name.split('.');
  const value = valueOf(properties.reduce(findProperty, findConstant(parse(path), constant)?.initializer));
  if (value === undefined) throw new Error(`packages/${path} has no constant ${name}: update scripts/docs`);
  return value;
};
