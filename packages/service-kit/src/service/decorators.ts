// Inversify exports no reader for what its decorators record. Every copy of it uses the same keys, so this also works for a host's own version.
import 'reflect-metadata';

/** What one `@inject` or `@multiInject` asks for. */
export interface Injection {
  /** The name of a property, or the index of a constructor parameter. */
  readonly member: PropertyKey;
  /** A class, string or symbol. */
  readonly id: unknown;
  readonly isOptional: boolean;
  readonly isList: boolean;
  /** Whether it has `@named` or `@tagged`. */
  readonly isTagged: boolean;
  readonly isParameterWithDefault?: boolean;
}

export interface Decorators {
  readonly parameters: readonly Injection[];
  readonly properties: readonly Injection[];
  readonly hasPostConstruct: boolean;
}

/** Returns Inversify's decorators of a class, including those that it inherits. */
export const readDecorators = (type: unknown): Decorators => {
  if (typeof type !== 'function') return { parameters: [], properties: [], hasPostConstruct: false };
  const inherited = readDecorators(Object.getPrototypeOf(type));
  const own = readVersion7(type) ?? readVersion6(type);
  const parameters = own.parameters.map((each) => ({ ...each, isParameterWithDefault: Number(each.member) >= type.length }));
  const isOverridden = ({ member }: Injection): boolean => own.properties.some((each) => each.member === member);
  const inheritsParameters = inherited.parameters.length > 0 && parameters.length === 0 && !declaresConstructor(type);
  return {
    parameters: inheritsParameters ? inherited.parameters : parameters,
    properties: [...inherited.properties.filter((each) => !isOverridden(each)), ...own.properties],
    hasPostConstruct: own.hasPostConstruct || inherited.hasPostConstruct,
  };
};

/** Only the source text tells an inherited constructor from one without parameters, which supplies its base class itself. */
const declaresConstructor = (type: object): boolean =>
  /^function|\bconstructor\s*\(/.test(Function.prototype.toString.call(type));

interface ClassMetadata {
  readonly constructorArguments: readonly (MemberMetadata | undefined)[];
  readonly properties: ReadonlyMap<string | symbol, MemberMetadata>;
  readonly lifecycle: { readonly postConstructMethodName?: unknown; readonly postConstructMethodNames?: ReadonlySet<unknown> };
}

interface MemberMetadata {
  readonly kind: number;
  readonly value?: unknown;
  readonly optional: boolean;
  readonly name: unknown;
  readonly tags: ReadonlyMap<unknown, unknown>;
  readonly isFromTypescriptParamType?: boolean;
}

const multiInjectKind = 0;

/** The format of Inversify 7 and 8. */
const readVersion7 = (type: object): Decorators | undefined => {
  const metadata = Reflect.getOwnMetadata('@inversifyjs/core/classMetadataReflectKey', type) as ClassMetadata | undefined;
  if (!metadata) return undefined;
  const read = ([member, found]: [PropertyKey, MemberMetadata | undefined]): Injection[] => {
    if (!found || !('value' in found) || found.isFromTypescriptParamType) return [];
    const isTagged = found.name !== undefined || found.tags.size > 0;
    return [{ member, id: found.value, isOptional: found.optional, isList: found.kind === multiInjectKind, isTagged }];
  };
  const { postConstructMethodName, postConstructMethodNames } = metadata.lifecycle;
  return {
    parameters: [...metadata.constructorArguments.entries()].flatMap(read),
    properties: [...metadata.properties].flatMap(read),
    hasPostConstruct: Boolean(postConstructMethodNames?.size ?? postConstructMethodName),
  };
};

type TagsByMember = Record<string | symbol, readonly { readonly key: string; readonly value: unknown }[]>;

/** The format of Inversify 6 and earlier. */
const readVersion6 = (type: object): Decorators => {
  const read = (metadataKey: string): Injection[] => {
    const members = (Reflect.getOwnMetadata(metadataKey, type) ?? {}) as TagsByMember;
    return Reflect.ownKeys(members).flatMap((member) => {
      const tags = members[member] ?? [];
      const injected = tags.find(({ key }) => key === 'inject' || key === 'multi_inject');
      if (!injected) return [];
      const isOptional = tags.some(({ key }) => key === 'optional');
      const isTagged = tags.some(({ key }) => ![injected.key, 'optional', 'name'].includes(key));
      return [{ member, id: injected.value, isOptional, isList: injected.key === 'multi_inject', isTagged }];
    });
  };
  return {
    parameters: read('inversify:tagged').map((each) => ({ ...each, member: Number(each.member) })),
    properties: read('inversify:tagged_props'),
    hasPostConstruct: Reflect.hasOwnMetadata('post_construct', type),
  };
};

/** Returns the identifier that an injection asks for, also if it is wrapped in a `LazyServiceIdentifier`. */
export const unwrapId = ({ id }: Injection): unknown =>
  typeof id === 'object' && id !== null && 'unwrap' in id ? (id as { unwrap(): unknown }).unwrap() : id;
