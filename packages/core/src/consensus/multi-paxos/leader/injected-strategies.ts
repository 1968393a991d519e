import { ContainerModule, type ServiceIdentifier } from 'inversify';
import { ConfigurationError } from '../../../errors.js';
import { withKind } from '../../../wiring/inherited-parts.js';
import { defineStrategy } from './strategies.js';

/** Strategies with their services already applied, by name. */
export type InjectedStrategies = Readonly<Record<string, unknown>>;

/** Token in a group's container. Only the leader role depends on it, so other nodes and clients need not bind the services. */
export const INJECTED_STRATEGIES = Symbol.for('@synod/core/injected-log-strategies') as ServiceIdentifier<InjectedStrategies>;

/**
 * Like `defineStrategy`, for a leader's factory that receives services after its own arguments. The returned function throws
 * `ConfigurationError` (`BAD_OPTION`).
 */
export const defineInjectedStrategy = (name: string) => {
  const partOf = defineStrategy<unknown>(name);
  return (create: (...given: never) => unknown, inject: readonly ServiceIdentifier[] = []): ContainerModule => {
    if (typeof create !== 'function' || !Array.isArray(inject))
      throw new ConfigurationError('BAD_OPTION', `${name}(…) got invalid arguments. Pass a function, and optionally an array of services`);
    const strategy = partOf(create);
    const withServices = (...services: unknown[]): InjectedStrategies => ({
      [name]: (...given: unknown[]) => Reflect.apply(create, undefined, [...given, ...services]),
    });
    const part = new ContainerModule((container) => {
      container.bind(INJECTED_STRATEGIES).toResolvedValue(withServices, [...inject]);
      return strategy.load(container);
    });
    return withKind({ name }, part);
  };
};
