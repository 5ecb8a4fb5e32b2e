// @ts-check
import { posix } from 'node:path';
import ts from 'typescript';
import { code, codeBlock, withBlocks } from './markdown.mjs';
import { findConstant, parse, readSource } from './source.mjs';

const first = [
  'createEventing',
  'EventingOptions',
  'HandlingOptions',
  'RetryOptions',
  'Eventing',
  'ConsumerOptions',
  'EventConsumer',
  'EventConsumerWithoutTransaction',
];

/** Types that only help the compiler to derive others. Users meet them in their editor, which shows the JSDoc. */
const helperTypes = `
  BeginSaga DataToHandle DataToPublish EventSchemas EventToPublish ExtensionValues InputOf JobStatusOf KnownPattern NewEventOf
  NewTimerOf OutputOf PatternMatches SagaTypes Schema SchemaIssue SchemaOf SchemaResult Schemas StateToRead StateToStore StrictConsumer
  StrictConsumerWithoutTransaction StrictEventing StrictSaga TimerToSchedule TypesOf
`.split(/\s+/);

/** Types that only the optional parts of a `DatabaseClient` use. The author of an adapter meets them in the editor too. */
const adapterTypes = ['ConnectionEvents', 'Loan', 'OwnConnection', 'TransactionOptions'];

/** @type {(page: string) => string} */
export const updateLibrary = (page) => {
  const files = namedExports('index.ts');
  checkExported(files);
  /** @type {(names: string[]) => string} */
  const sections = (names) => names.map((name) => sectionOf(files.get(name) ?? 'index.ts', name)).join('\n\n');
  const clients = [...new Set(readSource('eventing/package.json').match(/clients\/\w+/g))].map((client) =>
    sectionOf(`${client}.ts`, /export const (from\w+)/.exec(readSource(`eventing/src/${client}.ts`))?.[1] ?? 'from…'),
  );
  const placed = new Set([...first, ...helperTypes, ...adapterTypes]);
  const updated = withBlocks(page, {
    service: sections(first),
    clients: clients.join('\n\n'),
    types: sections([...files.keys()].filter((name) => !placed.has(name)).toSorted()),
  });
  return withoutRepeatedCode(updated);
};

/**
 * Consumers and sagas share methods with `Eventing`, and their comments say so. Such a signature is shown only once.
 * @type {(page: string) => string}
 */
const withoutRepeatedCode = (page) =>
  page.replaceAll(/```ts\n[^]*?```/g, (block, /** @type {number} */ offset) => (page.indexOf(block) === offset ? block : ''));

/**
 * The file of each name that an entry exports. Paths begin below eventing/src.
 * @type {(entry: string) => Map<string, string>}
 */
export const namedExports = (entry) =>
  new Map(
    parse(`eventing/src/${entry}`)
      .statements.filter(ts.isExportDeclaration)
      .flatMap(({ exportClause: names, moduleSpecifier: from }) => {
        if (!names || !from || !ts.isNamedExports(names) || !ts.isStringLiteral(from)) return [];
        const path = posix.join(posix.dirname(entry), from.text.replace(/js$/, 'ts'));
        return names.elements.map(({ name }) => /** @type {const} */ ([name.text, path]));
      }),
  );

/**
 * Throws when the page names a type of the library that users cannot import.
 * @type {(files: Map<string, string>) => void}
 */
const checkExported = (files) => {
  for (const [name, path] of files) {
    const file = parse(posix.join('eventing/src', path));
    const imported = file.statements.filter(ts.isImportDeclaration).flatMap(({ importClause, moduleSpecifier }) => {
      const names = importClause?.namedBindings;
      return names && ts.isNamedImports(names) && moduleSpecifier.getText().startsWith("'.") ? [...names.elements] : [];
    });
    const own = new Set([...typesIn(file), ...imported].map((node) => node.name?.text));
    const quoted = sectionOf(path, name).match(/```[^]*?```|`.*?`/g) ?? [];
    const hidden = (quoted.join().match(/\b[A-Z]\w+/g) ?? []).find((word) => own.has(word) && !files.has(word));
    if (hidden) throw new Error(`The reference of ${name} names ${hidden}. Export it in packages/eventing/src/index.ts`);
  }
};

/** @param {ts.SourceFile} file */
const typesIn = (file) =>
  file.statements.filter(
    (node) => ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node) || ts.isTypeAliasDeclaration(node),
  );

/** @type {(path: string, name: string) => string} */
export const sectionOf = (path, name) => {
  const file = parse(posix.join('eventing/src', path));
  const overloads = file.statements.filter(ts.isFunctionDeclaration).filter((node) => node.name?.text === name && !node.body);
  const forms = overloads
    .toReversed()
    .flatMap((node) => [commentOf(node), codeBlock('ts', `function ${name}${signatureOf(node)}`)]);
  if (forms.length > 0) return [`### ${name}`, ...forms].join('\n\n');
  const declaration = findConstant(file, name) ?? typesIn(file).find((node) => node.name?.text === name);
  if (!declaration) throw new Error(`packages/${file.fileName} does not declare ${name}`);
  return [`### ${name}`, commentOf(declaration), ...detailsOf(declaration)].join('\n\n');
};

/** @type {(node: ts.Node) => string[]} */
const detailsOf = (node) => {
  if (ts.isVariableDeclaration(node) && node.initializer && ts.isArrowFunction(node.initializer))
    return [codeBlock('ts', `function ${node.name.getText()}${signatureOf(node.initializer)}`)];
  if (isComputedType(node) && commentOf(node) !== '') return [];
  if (!ts.isInterfaceDeclaration(node) && !ts.isClassDeclaration(node)) return [codeBlock('ts', node.getText())];
  const members = [...node.members].filter((member) => !(ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Private));
  const properties = members.filter(ts.isPropertySignature).map(describeProperty);
  const onlyNarrows = node.heritageClauses !== undefined && members.length > 0 && members.every(isUndescribedMethod);
  const names = new Set(members.map(({ name }) => code(name?.getText() ?? '')));
  return [
    ...(node.heritageClauses ?? []).flatMap(({ types }) => types.map((type) => `Extends ${code(onOneLine(type.getText()))}.`)),
    properties.join('\n'),
    ...(onlyNarrows ? [`It narrows the types of ${[...names].join(', ')}.`] : methodsOf(members)),
  ];
};

/**
 * The compiler derives such a type from others, and its comment tells a reader more than its definition does.
 * @type {(node: ts.Node) => boolean}
 */
const isComputedType = (node) =>
  ts.isTypeAliasDeclaration(node) && (ts.isConditionalTypeNode(node.type) || ts.isIndexedAccessTypeNode(node.type));

/** @type {(member: ts.Node) => boolean} */
const isUndescribedMethod = (member) => ts.isMethodSignature(member) && commentOf(member) === '';

/** @type {(type: string) => string} */
const onOneLine = (type) => type.replaceAll(/\s+/g, ' ').replaceAll('< ', '<').replaceAll(' >', '>');

/** @type {(property: ts.PropertySignature) => string} */
const describeProperty = (property) => {
  const type = (property.type?.getText() ?? '').replaceAll('readonly ', '').replaceAll(/ \| undefined(?=$|;| })/g, '');
  const declaration = code(`${property.name.getText()}${property.questionToken ? '?' : ''}: ${onOneLine(type)}`);
  const comment = commentOf(property).replaceAll(/\s+/g, ' ');
  return comment === '' ? `- ${declaration}` : `- ${declaration}. ${comment}`;
};

/** @type {(members: ts.Node[]) => string[]} */
const methodsOf = (members) => {
  const methods = members.filter((member) => ts.isMethodDeclaration(member) || ts.isMethodSignature(member));
  const optional = methods.filter((method) => method.questionToken).map(({ name }) => name.getText());
  const required = new Set(methods.map(({ name }) => name.getText()).filter((name) => !optional.includes(name)));
  const sections = [...required].flatMap((name) => {
    const all = methods.filter((method) => method.name.getText() === name);
    const callable = all.filter((method) => all.length === 1 || !('body' in method && method.body));
    const signatures = callable.map((method) => `function ${name}${signatureOf(method)}`);
    return [`#### ${name}`, codeBlock('ts', signatures.join('\n')), ...callable.map(commentOf)];
  });
  if (optional.length === 0) return sections;
  return [`Your editor explains the optional methods: ${optional.map(code).join(', ')}.`, ...sections];
};

/** @type {(node: ts.SignatureDeclaration) => string} */
const signatureOf = ({ typeParameters, parameters, type }) => {
  const [generics, args] = [typeParameters ?? [], parameters].map((nodes) => nodes.map((node) => node.getText()).join(', '));
  return `${generics ? `<${generics}>` : ''}(${args})${type ? `: ${type.getText()}` : ''};`;
};

/** @type {(node: ts.Node) => string} */
const commentOf = (node) => ts.getTextOfJSDocComment(ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc)?.comment) ?? '';
