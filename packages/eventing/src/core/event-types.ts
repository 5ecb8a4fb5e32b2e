import { checkFunction, mustBe, wholeNumber } from './checks.js';
import { UnreadableMessage, upcastEvent } from './codec.js';
import { type CloudEvent, dataSchemaOf, type VersionedSchema } from './event.js';
import { toText } from './thrown.js';
import { matchesTopic } from './topics.js';
import { InvalidValue, reservedFor, type Schema, validate } from './validation.js';

/** The options `events` and `strict` of a service. */
export class EventTypes {
  private readonly versioned = new Map<string, VersionedSchema>();

  /** Throws InvalidValue for an invalid version or upcaster. */
  constructor(
    private readonly schemas: Readonly<Record<string, Schema | VersionedSchema>> | undefined,
    private readonly isStrict = false,
  ) {
    for (const [type, value] of Object.entries(schemas ?? {})) {
      const versioned = isVersioned(value) ? checkVersioned(`events.${type}`, value) : findDefinition(type, value);
      if (versioned) this.versioned.set(type, versioned);
    }
  }

  readonly schemaOf = (type: string): Schema | undefined =>
    this.versioned.get(type)?.data ?? (this.has(type) ? (this.schemas?.[type] as Schema) : undefined);

  /** The version with which the service publishes a type. */
  versionOf(type: string): number {
    return this.versioned.get(type)?.version ?? 1;
  }

  /**
   * Returns the event as its handler receives it: upcast, and then validated. Rejects with UnreadableMessage. `namespace` is where
   * the event was published.
   */
  async read(event: CloudEvent, namespace: string): Promise<CloudEvent> {
    const { type } = event;
    const schema = this.schemaOf(type);
    if (!schema) return { ...event };
    // A plain schema is version 1 of a team's own event. It says nothing about the versions of the shop or of other producers.
    const isOwn = event.dataschema.startsWith(dataSchemaOf(type, 1).slice(0, -1)) && !reservedFor(type, namespace);
    const versioned = this.versioned.get(type) ?? (isOwn ? { data: schema, version: 1, upcasters: {} } : undefined);
    const newest = versioned ? upcastEvent(versioned, event) : event;
    try {
      return { ...newest, data: await validate(schema, newest.data) };
    } catch (error) {
      throw new UnreadableMessage('invalid', `data of ${type}: ${toText(error)}`, { cause: error });
    }
  }

  allows(type: string): boolean {
    return !this.isStrict || this.has(type);
  }

  /** Throws InvalidValue for a type that is not allowed. */
  check(type: string): void {
    if (!this.allows(type)) throw this.unknown(type);
  }

  /**
   * The bindings that a handler's queue needs. With `strict`, these are the types that the pattern matches; throws InvalidValue if
   * there are none.
   */
  bindingsOf(pattern: string): readonly string[] {
    if (!this.isStrict) return [pattern];
    const types = Object.keys(this.schemas ?? {}).filter((type) => matchesTopic(pattern, type));
    if (types.length === 0) throw this.unknown(pattern);
    return types;
  }

  private has(type: string): boolean {
    return Object.hasOwn(this.schemas ?? {}, type);
  }

  private unknown(type: string): InvalidValue {
    return new InvalidValue(`type: the option events has no "${type}", and strict is true. Correct the type, or add its schema`);
  }
}

export const isVersioned = (value: unknown): value is VersionedSchema =>
  !('~standard' in Object(value)) && 'data' in Object(value);

const checkVersioned = (option: string, value: VersionedSchema): VersionedSchema => {
  const { data, version, upcasters = {} } = value as Partial<VersionedSchema>;
  mustBe('a Standard Schema, such as z.object({ … })', (schema) => '~standard' in Object(schema))(`${option}.data`, data);
  wholeNumber(1, 1_000_000)(`${option}.version`, version);
  for (const [from, upcaster] of Object.entries(upcasters)) checkFunction(`${option}.upcasters.${from}`, upcaster);
  return { data: value.data, version: value.version, upcasters };
};

/** `defineEvent` of @ordermill/contracts notes its result on the schema, so that the schema alone does not lose its version. */
const findDefinition = (type: string, schema: Schema): VersionedSchema | undefined =>
  Reflect.get(Object(schema) as object, Symbol.for(`ordermill.event:${type}`)) as VersionedSchema | undefined;
