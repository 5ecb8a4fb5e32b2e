// The types and tables of schema version 7. Like every released version, it never changes. It locks no table that a handler's transaction can
// hold, so it can be applied beside handlers that run for a long time.

export const version7: readonly string[] = [];
