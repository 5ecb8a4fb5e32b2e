// Inversify takes a constructor's arguments only from decorators, and one class can be bound with other arguments in each service. So `use` and
// `provide` bind a substitute class with the original's decorators and the listed arguments. Its constructor returns an instance of the original.
import 'reflect-metadata';
import { decorate, inject, injectFromBase, type Newable, type ServiceIdentifier, unmanaged } from 'inversify';

/** Returns the class to bind in place of `type`. `create` gets the constructor's arguments. */
export const withListedArguments = (
  type: Newable,
  listed: readonly ServiceIdentifier[],
  create: (parameters: readonly unknown[]) => object,
): Newable => {
  const Root = function (...parameters: unknown[]): object {
    return create(parameters);
  } as unknown as Newable<object>;
  let substitute = copyDecorators(type, Root, listed.length > 0);
  if (listed.length > 0) {
    substitute = class extends substitute {};
    for (const [index, id] of listed.entries()) decorate(inject(id), substitute, index);
    decorate(injectFromBase(), substitute);
  }
  // Inversify refuses a class that has more parameters than decorators. The compiler has checked a list, which may omit optional ones.
  const length = listed.length > 0 ? 0 : type.length;
  return Object.defineProperties(substitute, { name: { value: type.name }, length: { value: length } });
};

/** Returns a subclass of `root` with the metadata of `type` and its base classes. It declares no parameters, so Inversify demands no decorators. */
const copyDecorators = (type: Newable, root: Newable<object>, hasList: boolean): Newable<object> => {
  if (type === Function.prototype) return root;
  const base = class extends copyDecorators(Object.getPrototypeOf(type) as Newable, root, hasList) {};
  // Inversify refuses a parameter without a decorator before one that has it, even if the list fills that gap later.
  if (hasList) for (let index = 0; index < type.length; index++) decorate(unmanaged(), base, index);
  // A class with parameters of its own passes other arguments to its base.
  decorate(injectFromBase({ extendConstructorArguments: type.length === 0 }), base);
  const copy = class extends base {};
  for (const key of Reflect.getOwnMetadataKeys(type)) Reflect.defineMetadata(key, Reflect.getOwnMetadata(key, type), copy);
  decorate(injectFromBase(), copy);
  return copy;
};
