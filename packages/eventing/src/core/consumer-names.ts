// The full name of a consumer is `SERVICE` for the default consumer, and `SERVICE.NAME` for a named one.

/** `SERVICE` of `SERVICE` or `SERVICE.NAME`. */
export const serviceOf = (consumer: string): string => consumer.replace(/\..*/s, '');

/** The name that was passed to `consumer()`, or the service's name for the default consumer. */
export const shortNameOf = (consumer: string): string => consumer.slice(consumer.indexOf('.') + 1);
