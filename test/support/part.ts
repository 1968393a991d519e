import type { Part } from '@synod/core';
import { ContainerModule } from 'inversify';

/** Creates a part of a node that binds whatever a test needs. */
export const part = (bindings: ConstructorParameters<typeof ContainerModule>[0]): Part => new ContainerModule(bindings);
