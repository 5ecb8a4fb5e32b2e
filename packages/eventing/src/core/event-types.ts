import { matchesTopic } from './topics.js';
import { InvalidValue, type Schema } from './validation.js';

/** The options `events` and `strict` of a service. */
export class EventTypes {
  constructor(
    private readonly schemas: Readonly<Record<string, Schema>> | undefined,
    private readonly isStrict = false,
  ) {}

  readonly schemaOf = (type: string): Schema | undefined => (this.has(type) ? this.schemas?.[type] : undefined);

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
