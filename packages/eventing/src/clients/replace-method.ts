/**
 * V8 puts a function literal that is assigned straight to a property into its old generation, where it would keep a whole transaction in
 * memory. A literal that is passed as an argument, or is given a name first, stays in the young generation.
 */
export const replaceMethod = <Target, Name extends keyof Target>(target: Target, name: Name, method: Target[Name]): void => {
  target[name] = method;
};
