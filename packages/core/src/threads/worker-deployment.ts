import { ContainerModule } from 'inversify';
import { NEVER, type SchedulerLike } from 'rxjs';
import type { Logger } from '../actor/logger.js';
import { deploymentOf, groupsOf } from '../deployment/load-deployment.js';
import { claimReplicas } from '../deployment/resolve-groups.js';
import { ConfigurationError } from '../errors.js';
import type { SavedStatesLocation, Storage } from '../storage/storage.js';
import type { Transport } from '../transport/transport.js';
import type { ContainerScope } from '../wiring/container-scope.js';
import {
  LOGGER,
  type NodeIdentity,
  ONE_OF_MANY,
  SCHEDULER,
  STORAGE,
  TRANSPORT,
  WALL_CLOCK,
  type WallClock,
} from '../wiring/injection-tokens.js';
import { JOIN_POLICY } from '../wiring/join-policy.js';
import { preload } from '../wiring/resolve-dependencies.js';
import { offloadableRoles, type WiredGroup } from '../wiring/resolved-group.js';
import type { Mode, Steps } from '../wiring/setup-steps.js';
import type { WorkerInit } from './messages.js';

/** A worker's substitutes for the scheduler, logger, wall clock and encryption of the node, which stay in the main thread. */
export interface RelayedParts {
  readonly scheduler: SchedulerLike;
  readonly logger: Logger;
  readonly wallClock: WallClock;
  readonly encrypt: SavedStatesLocation['encrypt'];
}

/**
 * Summarizes a group's protocol, kind of membership change and state machine versions as a string. The main thread and a worker compare it
 * to check that they built the same group, since functions cannot be compared.
 */
export const signatureOf = ({ protocol, topology, machine, membersOf }: WiredGroup): string =>
  [
    `protocol ${protocol.name} ${protocol.fingerprint(topology)}`,
    `members change ${membersOf === undefined ? (protocol.changesMembers ?? 'never') : 'with another group'}`,
    `versions ${machine?.versions?.known.join(', ') ?? 1}`,
  ].join('; ');

/**
 * Builds the groups and their dependencies inside a worker thread, and returns all groups that it has loaded. Throws `ConfigurationError`
 * if a group that it must run is configured differently than in the main thread.
 */
export function* wireWorker(
  scope: ContainerScope,
  mode: Mode,
  identity: NodeIdentity,
  parts: readonly ContainerModule[],
  workerInit: WorkerInit,
  relayed: RelayedParts,
): Steps<readonly WiredGroup[]> {
  try {
    const { container } = yield* deploymentOf(scope, mode, identity, [...parts, standIns(workerInit, relayed)]);
    // Make dependencies that only the main thread has throw when resolved here. Otherwise an optional one would silently take its default.
    for (const { key, isSymbol } of workerInit.withheld) {
      const token = isSymbol ? Symbol.for(key) : key;
      if (!container.isCurrentBound(token)) container.bind(token).toDynamicValue(() => refuseWithheld(key));
    }
    if (workerInit.groups.size === 0) return [];
    const groups = yield* groupsOf(scope, identity);
    const byName = new Map(groups.map((each) => [each.group.name, each]));
    const assigned = [...workerInit.groups].map(([name, signature]) => requireSameGroup(name, signature, byName.get(name)));
    claimReplicas(scope, identity, assigned);
    for (const wired of assigned) {
      const { container } = wired;
      container.rebind(ONE_OF_MANY).toConstantValue(workerInit.groupCount > 1);
      container.rebind(JOIN_POLICY).toConstantValue(workerInit.joinPolicy);
      yield* preload(
        container,
        offloadableRoles(identity, wired).map(({ actor }) => actor),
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

const requireSameGroup = (name: string, expected: string, found: WiredGroup | undefined): WiredGroup => {
  const actual = found && signatureOf(found);
  if (found !== undefined && actual === expected) return found;
  throw new ConfigurationError(
    'BAD_PART',
    `group ${name} differs between the main thread (${expected}) and a worker thread (${actual ?? 'missing'}). The module of threads(…) must build the same groups in every thread, and export all groups that follow each other's members`,
  );
};

const standIns = (
  { capabilities, stateDirectory, savedStatesDirectory: directory }: WorkerInit,
  { scheduler, logger, wallClock, encrypt }: RelayedParts,
): ContainerModule => {
  const transport: Partial<Transport> = { capabilities, inbound$: NEVER, status$: NEVER };
  // The worker's stand-in storage claims to be durable only if it has a directory for state machine files. That is safe: the main thread
  // has already rejected a durable storage that lacks a directory which a state machine needs.
  const storage: Partial<Storage> = {
    stateDirectory,
    savedStates: directory === undefined ? undefined : { directory, encrypt },
    capabilities: { durable: stateDirectory !== undefined },
  };
  return new ContainerModule(({ bind, isBound }) => {
    bind(TRANSPORT).toConstantValue(transport as Transport);
    bind(STORAGE).toConstantValue(storage as Storage);
    bind(SCHEDULER).toConstantValue(scheduler);
    if (!isBound(LOGGER)) bind(LOGGER).toConstantValue(logger);
    if (!isBound(WALL_CLOCK)) bind(WALL_CLOCK).toConstantValue(wallClock);
  });
};
