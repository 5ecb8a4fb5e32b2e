import ts from 'typescript';

/** Whether a user's program gets values of a type from the library, or gives them to it. */
type Role = 'gets' | 'gives';

/** Each as `PATH: what has changed`. */
type Breaks = readonly string[];

const { TypeFlags, SymbolFlags, ModifierFlags, SignatureKind } = ts;
const nothing = TypeFlags.Null | TypeFlags.Undefined;
const anything = TypeFlags.Any | TypeFlags.Unknown;
// A generic type can expand for ever.
const deepest = 24;

/** Whether the release's manual shows an export, a member, or a constructor as `new NAME`. Everything else may change. */
export type IsShown = (name: string) => boolean;

/**
 * Finds the changes of a type that break programs. Assignability cannot tell: it refuses additions (a method of a class, a case of a union), and
 * accepts a removed option.
 */
export class TypeComparison {
  private readonly known = { gets: new Map<ts.Type, Map<ts.Type, Breaks>>(), gives: new Map<ts.Type, Map<ts.Type, Breaks>>() };
  private depth = 0;

  constructor(
    private readonly checker: ts.TypeChecker,
    private readonly isShown: IsShown,
  ) {}

  ofExport(old: ts.Symbol, now: ts.Symbol): Breaks {
    const { checker } = this;
    const [isValue, isType] = [old.flags & SymbolFlags.Value, old.flags & SymbolFlags.Type];
    if (isValue && !(now.flags & SymbolFlags.Value)) return [': no longer a value'];
    if (isType && !(now.flags & SymbolFlags.Type)) return [': no longer a type'];
    const [before, after] = [typeParametersOf(old), typeParametersOf(now)];
    if (
      after.length < before.length ||
      after.some((each, index) => !each.default && (index >= before.length || before[index]?.default))
    )
      return [': other type parameters'];
    const declared = (role: Role) =>
      this.compare(checker.getDeclaredTypeOfSymbol(old), checker.getDeclaredTypeOfSymbol(now), role);
    return [
      ...(isValue ? this.compare(checker.getTypeOfSymbol(old), checker.getTypeOfSymbol(now), 'gets') : []),
      // Programs write options, and implement ports.
      ...(isType ? declared(old.name.endsWith('Options') ? 'gives' : 'gets') : []),
      ...(has(old, ModifierFlags.Abstract) ? declared('gives') : []),
    ];
  }

  private compare(old: ts.Type, now: ts.Type, role: Role, path = ''): Breaks {
    if (old === now || this.depth > deepest) return [];
    const results = this.known[role].get(old) ?? new Map<ts.Type, Breaks>();
    this.known[role].set(old, results);
    if (!results.has(now)) {
      results.set(now, []); // for types that contain themselves
      this.depth += 1;
      results.set(now, this.ofTypes(old, now, role));
      this.depth -= 1;
    }
    return (results.get(now) ?? []).slice(0, 10).map((what) => path + what);
  }

  private ofTypes(old: ts.Type, now: ts.Type, role: Role): Breaks {
    const { checker } = this;
    const [from, to] = role === 'gets' ? [now, old] : [old, now];
    if (role === 'gets' && old.flags & TypeFlags.Any && !(now.flags & TypeFlags.Any)) return this.other(old, now);
    if (to.flags & (anything | TypeFlags.Void)) return [];
    if (role === 'gets' && (old.flags & TypeFlags.Never || (isSentence(old) && isSentence(now)))) return [];
    if (old.isUnion() || now.isUnion()) return this.ofUnions(old, now, role);
    if (old.isTypeParameter() && now.isTypeParameter()) {
      const [before, after] = [old.getConstraint(), now.getConstraint()];
      return after ? this.compare(before ?? checker.getUnknownType(), after, 'gives') : [];
    }
    if (old.flags & TypeFlags.Instantiable && checker.typeToString(old) === checker.typeToString(now)) return [];
    if (isSameCondition(old, now)) return [];
    if (isObject(old) && isObject(now)) return this.ofObjects(old, now, role);
    return checker.isTypeAssignableTo(from, to) ? [] : this.other(old, now);
  }

  /** Every case must remain. A result can have more cases of the same kind, and need no longer be null. */
  private ofUnions(old: ts.Type, now: ts.Type, role: Role): Breaks {
    const [before, after] = [casesOf(old), casesOf(now)];
    const kindOf = (type: ts.Type) => (isObject(type) ? 'object' : this.checker.getBaseTypeOfLiteralType(type).flags);
    if (role === 'gets' && after.some((added) => before.every((each) => kindOf(each) !== kindOf(added))))
      return this.other(old, now);
    return before
      .filter((each) => role === 'gives' || !(each.flags & nothing))
      .flatMap((each) => {
        const tried = after.map((candidate) => ({ candidate, breaks: this.compare(each, candidate, role) }));
        if (tried.some(({ breaks }) => breaks.length === 0)) return [];
        const similar = tried.filter(({ candidate }) => isObject(each) && isObject(candidate));
        const [nearest] = similar.toSorted((a, b) => a.breaks.length - b.breaks.length);
        return nearest?.breaks ?? [`: no longer ${this.checker.typeToString(each)}`];
      });
  }

  private ofObjects(old: ts.Type, now: ts.Type, role: Role): Breaks {
    const { checker } = this;
    if (old.getProperty('_zod')) return this.ofSchemas(old, now, role);
    if (checker.isArrayLikeType(old) && checker.isArrayLikeType(now)) return this.ofIndexes(old, now, role);
    if (isForeign(old)) {
      if (old.symbol !== now.symbol)
        return (role === 'gets' ? checker.isTypeAssignableTo(now, old) : checker.isTypeAssignableTo(old, now))
          ? []
          : this.other(old, now);
      const [before, after] = [old, now].map((type) => checker.getTypeArguments(type as ts.TypeReference));
      return (before ?? []).flatMap((each, index) => this.compare(each, after?.[index] ?? each, role));
    }
    // Where an interface replaces a class, a program still gives instances of that class. The interface may ask for fewer members, but not for more.
    const isWidened = role === 'gives' && isClass(old) && !isClass(now);
    const kept = membersOf(old).filter((member) => !isWidened || now.getProperty(member.name));
    // A program inherits the members of a class, and gives only the abstract ones.
    const isGiven = (member: ts.Symbol) => role === 'gives' && (!isClass(old) || has(member, ModifierFlags.Abstract));
    const added = membersOf(now).filter(
      (member) => (isWidened || isGiven(member)) && !isOptional(member) && !old.getProperty(member.name),
    );
    const calls = this.isShown(`new ${old.getSymbol()?.name}`)
      ? [SignatureKind.Call, SignatureKind.Construct]
      : [SignatureKind.Call];
    return [
      ...added.map(({ name }) => `.${name}: required now`),
      ...kept
        .filter(({ name }) => this.isShown(name))
        .flatMap((member) => this.ofMember(old, now, member.name, isGiven(member) ? 'gives' : 'gets')),
      ...this.ofIndexes(old, now, role),
      ...calls.flatMap((kind) =>
        checker.getSignaturesOfType(old, kind).flatMap((signature) => {
          const overloads = checker.getSignaturesOfType(now, kind).map((each) => this.ofSignatures(signature, each, role));
          return overloads.toSorted((a, b) => a.length - b.length)[0] ?? [': cannot be called'];
        }),
      ),
    ];
  }

  /** Of a schema of zod, programs use the result, and the schemas of its fields. */
  private ofSchemas(old: ts.Type, now: ts.Type, role: Role): Breaks {
    const shape = old.getProperty('shape');
    const hasFields = shape && this.checker.getTypeOfSymbol(shape).getProperties().length > 0;
    return [...this.ofMember(old, now, '_output', role), ...(hasFields ? this.ofMember(old, now, 'shape', role) : [])];
  }

  private ofMember(old: ts.Type, now: ts.Type, name: string, role: Role): Breaks {
    const [before, after] = [old.getProperty(name), now.getProperty(name)];
    if (!before) return [];
    if (!after || has(after, ModifierFlags.Private)) return [`.${name}: removed`];
    return this.compare(this.checker.getTypeOfSymbol(before), this.checker.getTypeOfSymbol(after), role, `.${name}`);
  }

  private ofIndexes(old: ts.Type, now: ts.Type, role: Role): Breaks {
    return this.checker.getIndexInfosOfType(old).flatMap(({ keyType, type }) => {
      if (type.flags & TypeFlags.Never) return [];
      const after = this.checker.getIndexInfosOfType(now).find((each) => each.keyType === keyType);
      return after ? this.compare(type, after.type, role, '[]') : ['[]: removed'];
    });
  }

  private ofSignatures(old: ts.Signature, now: ts.Signature, role: Role): Breaks {
    const { checker } = this;
    const isRequired = ({ valueDeclaration: node }: ts.Symbol): boolean =>
      node !== undefined && ts.isParameter(node) && !node.dotDotDotToken && !checker.isOptionalParameter(node);
    const needsMore = now.parameters.filter(isRequired).length > old.parameters.filter(isRequired).length;
    return [
      ...(role === 'gets' && needsMore ? ['(): needs more arguments'] : []),
      ...old.parameters.flatMap((before, index) => {
        const after = now.parameters[index];
        if (!after) return [`(${before.name}): removed`];
        const opposite = role === 'gets' ? 'gives' : 'gets';
        return this.compare(checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(after), opposite, `(${before.name})`);
      }),
      ...this.compare(old.getReturnType(), now.getReturnType(), role, '()'),
    ];
  }

  private other(old: ts.Type, now: ts.Type): Breaks {
    return [`: was ${this.checker.typeToString(old)}, is ${this.checker.typeToString(now)}`];
  }
}

/** A conditional type has no members until a program gives its arguments, so only its declaration can be compared. */
const isSameCondition = (old: ts.Type, now: ts.Type): boolean => {
  const textOf = (type: ts.Type): string | undefined =>
    type.flags & TypeFlags.Conditional ? (type as ts.ConditionalType).root.node.getText() : undefined;
  return textOf(old) !== undefined && textOf(old) === textOf(now);
};

const casesOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);
const isObject = (type: ts.Type): boolean => Boolean(type.flags & (TypeFlags.Object | TypeFlags.Intersection));
const isClass = (type: ts.Type): boolean => Boolean((type.getSymbol()?.flags ?? 0) & SymbolFlags.Class);
/** Text for people, such as a description in a constant. */
const isSentence = (type: ts.Type): boolean => type.isStringLiteral() && type.value.includes(' ');
const isOptional = (symbol: ts.Symbol): boolean => Boolean(symbol.flags & SymbolFlags.Optional);

const has = ({ declarations = [] }: ts.Symbol, modifier: ts.ModifierFlags): boolean =>
  declarations.some((node) => ts.getCombinedModifierFlags(node) & modifier);

const membersOf = (type: ts.Type): readonly ts.Symbol[] =>
  type.getProperties().filter((member) => !has(member, ModifierFlags.Private) && !/^(?:#|__@|prototype$)/.test(member.name));

/** A class or interface of JavaScript or of a dependency. Both versions share it. */
const isForeign = (type: ts.Type): boolean => {
  const { flags = 0, declarations = [] } = type.getSymbol() ?? {};
  const isNamed = Boolean(flags & (SymbolFlags.Class | SymbolFlags.Interface));
  return isNamed && declarations.some((node) => node.getSourceFile().fileName.includes('/node_modules/'));
};

const typeParametersOf = ({ declarations = [] }: ts.Symbol): readonly ts.TypeParameterDeclaration[] =>
  declarations.flatMap((node) =>
    ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isClassDeclaration(node)
      ? (node.typeParameters ?? [])
      : [],
  );
