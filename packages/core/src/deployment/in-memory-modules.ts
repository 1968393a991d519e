import { ContainerModule } from 'inversify';
import { ConfigurationError } from '../errors.js';
import { MemoryStorage } from '../storage/memory-storage.js';
import { type MemoryNetwork, MemoryTransport } from '../transport/memory-transport.js';
import { NODE_IDENTITY, RANDOM, SCHEDULER, STORAGE, TRANSPORT } from '../wiring/injection-tokens.js';
import { onNetwork } from '../wiring/unique-client-name.js';

/** An in-memory transport between the nodes of one process, for tests, examples and browsers. */
export const memoryTransport = (network: MemoryNetwork): ContainerModule => {
  if (typeof network?.join !== 'function')
    throw new ConfigurationError(
      'BAD_OPTION',
      'memoryTransport was given no network. Create one with new MemoryNetwork(), and pass it to every node',
    );
  return new ContainerModule(({ bind }) => {
    bind(TRANSPORT)
      .toResolvedValue(
        (identity, random, scheduler) => new MemoryTransport(onNetwork(identity, random).self, network, scheduler),
        [NODE_IDENTITY, RANDOM, SCHEDULER],
      )
      .inSingletonScope();
  });
};

/**
 * An in-memory storage, for tests, examples, and learners that may start empty. To let a node recover after a restart, pass it the same
 * `storage` again.
 */
export const memoryStorage = (storage?: MemoryStorage): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(STORAGE)
      .toResolvedValue(() => storage ?? new MemoryStorage())
      .inSingletonScope();
  });
