import { InvalidValue } from './validation.js';

/** Checks an option. It throws to reject the value. */
export type Check = (option: string, value: unknown) => void;
export type Checks<Options = Record<string, unknown>> = Readonly<Record<keyof Options, Check>>;

export const mustBe =
  (what: string, isValid: (value: unknown) => boolean): Check =>
  (option, value) => {
    if (!isValid(value)) throw new InvalidValue(`${option || 'options'}: must be ${what}`);
  };

export const wholeNumber = (min: number, max: number): Check =>
  mustBe(
    `a whole number from ${min} to ${max}`,
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  );

export const listOf =
  (max: number, check: Check): Check =>
  (option, value) => {
    if (!Array.isArray(value) || value.length > max) throw new InvalidValue(`${option}: must be a list of at most ${max} values`);
    for (const [index, item] of value.entries()) check(`${option}[${index}]`, item);
  };

export const anything: Check = () => undefined;
export const aFlag = mustBe('true or false', (value) => typeof value === 'boolean');
export const anObject = mustBe('an object', (value) => typeof value === 'object' && value !== null && !Array.isArray(value));
export const checkFunction = mustBe('a function', (value) => typeof value === 'function');
export const aName = mustBe(
  'a name of up to 63 letters, digits, "-" and "_"',
  (value) => typeof value === 'string' && /^[a-z\d][\w-]{0,62}$/i.test(value),
);

export const consumerName: Check = (option, value) => {
  aName(option, value);
  if (value === 'dlq' || value === 'retry')
    throw new InvalidValue(`${option}: "${value}" is reserved for the retry and dead-letter queues; choose another name`);
};

export const aSchema = mustBe(
  'a Standard Schema, such as z.object({ … })',
  (value) => value === undefined || '~standard' in Object(value),
);

/** Throws for an invalid field, and returns an error for each unknown field. */
export const checkFields = (option: string, value: unknown, checks: Checks): readonly Error[] => {
  anObject(option, value);
  return Object.entries(value as object).flatMap(([name, field]) => {
    const path = option ? `${option}.${name}` : name;
    if (!Object.hasOwn(checks, name))
      return new InvalidValue(`${path}: is not an option. Options: ${Object.keys(checks).join(', ')}`);
    if (field !== undefined) checks[name]?.(path, field);
    return [];
  });
};

export const onlyFields =
  (checks: Checks): Check =>
  (option, value) => {
    const [unknown] = checkFields(option, value, checks);
    if (unknown) throw unknown;
  };

/** As `onlyFields`, and no field may be missing. */
export const allFields =
  (checks: Checks): Check =>
  (option, value) => {
    onlyFields(checks)(option, value);
    for (const [name, check] of Object.entries(checks)) check(`${option}.${name}`, (value as Record<string, unknown>)[name]);
  };

export const dayMs = 86_400_000;
