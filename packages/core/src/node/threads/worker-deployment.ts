import { ContainerModule } from 'inversify';
import { NEVER, type SchedulerLike } from 'rxjs';
import type { Logger } from '../../actor/logger.js';
import { ConfigurationError } from '../../errors.js';
import type { Storage } from '../../storage/storage.js';
import type { Transport } from '../../transport/transport.js';
import type { Scope } from '../../wiring/scope.js';
import type { Mode, Steps } from '../../wiring/steps.js';
import { LOGGER, type NodeIdentity, ONE_OF_MANY, SCHEDULER, STORAGE, TRANSPORT, WALL_CLOCK, type WallClock } from '../../wiring/tokens.js';
import { claimReplicas } from '../startup/final-groups.js';
import { deploymentOf, groupsOf, offloadableRoles, type WiredGroup } from '../startup/parts.js';
import { preload } from '../startup/resolve.js';
import type { WorkerInit } from './messages.js';

/** Stand-ins for parts that stay in the main thread. */
export interface RelayedParts {
  readonly scheduler: SchedulerLike;
  readonly logger: Logger;
  readonly wallClock: WallClock;
}

/** Returns a summary of a group that the main thread and a worker can compare, since functions cannot be compared. */
export const signatureOf = ({ protocol, topology, machine }: WiredGroup): string =>
  [
    `protocol ${protocol.name} ${protocol.fingerprint(topology)}`,
    `members change ${protocol.changesMembers ?? 'never'}`,
    `versions ${machine?.versions?.known.join(', ') ?? 1}`,
  ].join('; ');

/**
 * Wires the groups in a worker, and returns all groups that it has loaded. Throws `ConfigurationError` if the result differs from the main
 * thread's.
 */
export function* wireWorker(
  scope: Scope,
  mode: Mode,
  identity: NodeIdentity,
  parts: readonly ContainerModule[],
  workerInit: WorkerInit,
  relayed: RelayedParts,
): Steps<readonly WiredGroup[]> {
  try {
    const { container } = yield* deploymentOf(scope, mode, identity, [...parts, standIns(workerInit, relayed)]);
    // Bind withheld tokens to an error. Otherwise an optional dependency would silently take its default.
    for (const { key, isSymbol } of workerInit.withheld) {
      const token = isSymbol ? Symbol.for(key) : key;
      if (!container.isCurrentBound(token)) container.bind(token).toDynamicValue(() => refuseWithheld(key));
    }
    if (workerInit.groups.size === 0) return [];
    const groups = yield* groupsOf(scope, identity);
    const byName = new Map(groups.map((each) => [each.group.name, each]));
    const own = [...workerInit.groups].map(([name, signature]) => matching(name, signature, byName.get(name)));
    claimReplicas(scope, identity, own);
    for (const { container, protocol } of own) {
      container.rebind(ONE_OF_MANY).toConstantValue(workerInit.hasSeveralGroups);
      yield* preload(
        container,
        offloadableRoles(identity, protocol).map(({ actor }) => actor),
      );
    }
    return groups;
  } catch (error) {
    if (!(error instanceof ConfigurationError) || error.code !== 'MISSING_PART') throw error;
    throw new ConfigurationError(
      'MISSING_PART',
      `in a worker thread, ${error.message}. Workers have only the parts of the node that the module of threads(…) exports: export the missing part there, or give it to the group`,
      { cause: error },
    );
  }
}

const refuseWithheld = (key: string): never => {
  throw new ConfigurationError('MISSING_PART', `a group needs ${key}, which a part of the node binds`);
};

const matching = (name: string, expected: string, found: WiredGroup | undefined): WiredGroup => {
  const actual = found && signatureOf(found);
  if (found !== undefined && actual === expected) return found;
  throw new ConfigurationError(
    'BAD_PART',
    `group ${name} differs between the main thread (${expected}) and a worker thread (${actual ?? 'missing'}). The module of threads(…) must build the same groups in every thread, and export all groups that follow each other's members`,
  );
};

const standIns = ({ capabilities, stateDirectory }: WorkerInit, { scheduler, logger, wallClock }: RelayedParts): ContainerModule => {
  const transport: Partial<Transport> = { capabilities, inbound$: NEVER, status$: NEVER };
  // The main thread has already refused a durable storage without a directory, if a state machine needs one.
  const storage: Partial<Storage> = { stateDirectory, capabilities: { durable: stateDirectory !== undefined } };
  return new ContainerModule(({ bind, isBound }) => {
    bind(TRANSPORT).toConstantValue(transport as Transport);
    bind(STORAGE).toConstantValue(storage as Storage);
    bind(SCHEDULER).toConstantValue(scheduler);
    if (!isBound(LOGGER)) bind(LOGGER).toConstantValue(logger);
    if (!isBound(WALL_CLOCK)) bind(WALL_CLOCK).toConstantValue(wallClock);
  });
};
