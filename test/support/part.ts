import type { Part } from '@synod/core';
import { ContainerModule, type ServiceIdentifier } from 'inversify';

/** Creates a part of a node that binds whatever a test needs. */
export const part = (bindings: ConstructorParameters<typeof ContainerModule>[0]): Part => new ContainerModule(bindings);

/** Creates a part that binds one value. */
export const constantPart = <T>(token: ServiceIdentifier<T>, value: NoInfer<T>): Part =>
  part(({ bind }) => void bind(token).toConstantValue(value));
