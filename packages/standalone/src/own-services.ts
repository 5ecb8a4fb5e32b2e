// This file imports no core, because the process of a single service loads it too.
import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import type { ServiceModule, TypeOrmService } from '@ordermill/service-kit';
import { ExplainedError } from '@ordermill/service-kit/internal';

export type Module = ServiceModule | TypeOrmService;

export const isCoreName = (name: unknown): name is ServiceName => serviceNames.some((known) => known === name);

/** The names of a team's added services. */
export const extraNamesOf = (services: readonly Module[]): readonly string[] =>
  services.map(({ name }) => name).filter((name) => !isCoreName(name) && name !== 'webhook');

/** Checks the option `services` of the function `caller`. */
export const checkOwnServices = (services: readonly Module[], caller: string): void => {
  for (const [index, module] of services.entries()) {
    const { name, kind, projections } = Object(module) as Partial<TypeOrmService>;
    const isDefined = kind === 'typeorm' || (isCoreName(name) && projections !== undefined);
    if (!isDefined)
      throw new ExplainedError(`${caller}: services[${index}] must be the result of extendService or defineTypeOrmService`);
    if (services.slice(0, index).some((earlier) => earlier.name === name))
      throw new ExplainedError(
        `${caller}: services has "${module.name}" twice. To combine two extensions, pass the result of one extendService to the other`,
      );
  }
};
