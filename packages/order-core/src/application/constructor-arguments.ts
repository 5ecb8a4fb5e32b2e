/**
 * No compiler checks a subclass in JavaScript. Without this, one that lacks an argument would start, and then fail in requests.
 * `given` has the arguments in their order, by the class that a team lists in `provide`.
 */
export const checkArguments = (useCase: string, given: Readonly<Record<string, object | undefined>>): void => {
  const isMissing = ([name, value]: [string, object | undefined]): boolean =>
    value === undefined || (name === 'GuardedOrderPolicy' && !('askAboutOrder' in value));
  const [missing] = Object.entries(given).find(isMissing) ?? [];
  if (missing === undefined) return;
  throw new TypeError(`Your ${useCase} lacks ${missing}. Pass these to its constructor: ${Object.keys(given).join(', ')}`);
};
