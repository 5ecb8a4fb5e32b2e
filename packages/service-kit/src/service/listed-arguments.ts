// Inversify takes a constructor's arguments only from decorators, and one class can be bound with other arguments in each service. So `use` and
// `provide` bind a stand-in, which has the class's decorators and the listed arguments, and whose constructor returns an instance of the class.
import 'reflect-metadata';
import { decorate, inject, injectFromBase, type Newable, type ServiceIdentifier } from 'inversify';

/** Returns the class to bind in place of `type`. `create` gets the constructor's arguments. */
export const withListedArguments = (
  type: Newable,
  listed: readonly ServiceIdentifier[],
  create: (parameters: readonly unknown[]) => object,
): Newable => {
  const Root = function (...parameters: unknown[]): object {
    return create(parameters);
  } as unknown as Newable<object>;
  let standIn = copyDecorators(type, Root);
  if (listed.length > 0) {
    standIn = class extends standIn {};
    for (const [index, id] of listed.entries()) decorate(inject(id), standIn, index);
    decorate(injectFromBase(), standIn);
  }
  // Inversify refuses a class that has more parameters than decorators. The compiler has checked a list, which may omit optional ones.
  const length = listed.length > 0 ? 0 : type.length;
  return Object.defineProperties(standIn, { name: { value: type.name }, length: { value: length } });
};

/** Returns a subclass of `root` with the metadata of `type` and its base classes, but without parameters that would need decorators. */
const copyDecorators = (type: object, root: Newable<object>): Newable<object> => {
  if (type === Function.prototype) return root;
  const copy = class extends copyDecorators(Object.getPrototypeOf(type) as object, root) {};
  for (const key of Reflect.getOwnMetadataKeys(type)) Reflect.defineMetadata(key, Reflect.getOwnMetadata(key, type), copy);
  decorate(injectFromBase(), copy);
  return copy;
};
