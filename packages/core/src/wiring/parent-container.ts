import { Container, ContainerModule } from 'inversify';
import { ConfigurationError } from '../errors.js';
import type { Part } from './node-module.js';

/**
 * Makes the application's container the parent of the node's, so that parts can inject its services. The node never deactivates them. Throws
 * `ConfigurationError` (`BAD_PART`).
 */
export const parentContainer = (parent: Container): Part => {
  if (!(parent instanceof Container))
    throw new ConfigurationError(
      'BAD_PART',
      'parentContainer(…) needs a Container from the same copy of Inversify that Synod uses; check with "npm ls inversify" that only one is installed',
    );
  return Object.assign(new ContainerModule(() => {}), { [PARENT]: parent });
};

/**
 * The property key under which `parentContainer` stores the application's container on the module that it returns. A binding would not do,
 * because the parent is needed before the node's container exists.
 */
const PARENT = Symbol.for('@synod/core/parent');

/** Returns the parent container given among `parts`, if any. Throws `ConfigurationError` (`OVERLAPPING_PARTS`) if there are several. */
export const parentAmong = (parts: readonly unknown[]): Container | undefined => {
  const parents = new Set(parts.flatMap((part) => (part as { [PARENT]?: Container } | null | undefined)?.[PARENT] ?? []));
  if (parents.size > 1) throw new ConfigurationError('OVERLAPPING_PARTS', 'there is more than one parentContainer(…). Keep only one');
  return [...parents][0];
};
