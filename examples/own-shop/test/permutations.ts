/** Every order in which these events can arrive. */
export const permute = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items.length === 0
    ? [[]]
    : items.flatMap((first, index) => permute(items.filter((_, other) => other !== index)).map((rest) => [first, ...rest]));
