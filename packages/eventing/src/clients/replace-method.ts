/** V8 puts a function literal that is assigned straight to a property into its old generation, where it would keep a whole transaction in memory. */
export const replaceMethod = <Target, Name extends keyof Target>(target: Target, name: Name, method: Target[Name]): void => {
  target[name] = method;
};
