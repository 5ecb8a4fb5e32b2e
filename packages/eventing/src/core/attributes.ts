type Attributes = Record<string, unknown>;

/** Checks the attributes of a CloudEvent 1.0 in parsed JSON, and normalizes them in place to match the type `CloudEvent`. Returns the faults. */
export const readAttributes = (json: unknown): readonly string[] => {
  if (typeof json !== 'object' || json === null || Array.isArray(json)) return ['body: must be an object'];
  const attributes = json as Attributes;
  const faults = [];
  for (const { name, read, expected, missing } of rules) {
    const given = attributes[name];
    if (given === undefined && missing) continue;
    const value = read(given);
    if (given === '' && missing === 'or empty') Reflect.deleteProperty(attributes, name);
    else if (value === undefined) faults.push(`${name}: must be ${expected}`);
    else if (value !== given) attributes[name] = value;
  }
  return faults;
};

interface Rule {
  readonly name: string;
  /** Returns undefined for a value that is not valid. */
  readonly read: (value: unknown) => string | undefined;
  readonly expected: string;
  /** Absent for a required attribute. `allowed`: it may be missing. `or empty`: it may also be an empty string, which counts as missing. */
  readonly missing?: 'allowed' | 'or empty';
}

// Two attributes and the name of a consumer fit in an index entry of PostgreSQL. The type is the routing key, which AMQP limits.
const maxBytes = { attribute: 1_024, type: 255 };

/** Returns the value if it fits. A UTF-16 unit takes at most 3 bytes in UTF-8, so short values need not be measured. */
const within = (value: string, bytes: number): string | undefined =>
  value.length * 3 <= bytes || Buffer.byteLength(value) <= bytes ? value : undefined;

const text = (name: string, bytes = maxBytes.attribute): Rule => ({
  name,
  read: (value) => (typeof value === 'string' && value !== '' ? within(value, bytes) : undefined),
  expected: `text of 1 to ${bytes} bytes`,
});

/** Other producers use these names too, with values of any type. */
const extension = (name: string): Rule => ({
  name,
  read: (value) => within(typeof value === 'string' ? value : JSON.stringify(value), maxBytes.attribute),
  expected: `at most ${maxBytes.attribute} bytes long`,
  missing: 'allowed',
});

/** RFC 3339, on a day that every month has. */
const plainTime = /^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d+)?Z$/;
const anyTime = /^(\d{4}-\d\d-\d\d)[T\s](\d\d:\d\d)(?::(\d\d(?:\.\d+)?))?(?:Z|([+-]\d\d)(?::?(\d\d))?)?$/i;

/** Returns a form that both RFC 3339 and `Date` know. A time without an offset is UTC. */
const readTime = (value: unknown): string | undefined => {
  if (typeof value !== 'string') return undefined;
  if (plainTime.test(value)) return value;
  const [, day = '', minute = '', second = '00', hours, minutes = '00'] = anyTime.exec(value) ?? [];
  // `Date` has no leap seconds.
  const time = `${day}T${minute}:${second.startsWith('60') ? '59.999' : second}${hours ? `${hours}:${minutes}` : 'Z'}`;
  if (!day || Number.isNaN(Date.parse(time))) return undefined;
  // `Date` reads February 30 as a day in March. Such a time is returned as `Date` has read it.
  const overflows = new Date(`${day}T${minute}Z`).getUTCDate() !== Number(day.slice(-2));
  return overflows ? new Date(time).toISOString() : time;
};

const rules: readonly Rule[] = [
  { name: 'specversion', read: (value) => (value === '1.0' ? value : undefined), expected: '1.0' },
  text('id'),
  text('source'),
  text('type', maxBytes.type),
  { ...text('subject'), missing: 'allowed' },
  { name: 'time', read: readTime, expected: 'a time in ISO 8601 with its offset', missing: 'or empty' },
  { ...text('datacontenttype'), missing: 'or empty' },
  { name: 'dataschema', read: (value) => (typeof value === 'string' ? value : undefined), expected: 'text', missing: 'or empty' },
  ...['correlationid', 'causationid', 'sequence', 'actor', 'traceparent'].map(extension),
];
