import {
  group,
  localReplica,
  type MultiPaxosSettings,
  majority,
  multiPaxos,
  type Quorums,
  quorums,
  stateMachine,
  type Topology,
} from '@synod/core';
import {
  exactlyOnce,
  type ListClient,
  linearizableList,
  listWorkload,
  multiPaxosInvariants,
  type NodeParts,
  RecordingMachine,
  type Subject,
} from '@synod/core/simulation';
import { multiPaxosPhrases } from '@synod/core/tracing';
import { logStorage } from '@synod/storage-file/log';
import { PREVIOUS_FORMAT } from '../../../../packages/core/dist/replication/log/entry.js';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { logTime } from '../../../../packages/core/dist/simulation/invariants/log-time-monotone.js';
import { multiPaxosCoverage } from '../../../../packages/core/dist/simulation/invariants/multi-paxos/coverage.js';
import { noLateEffect } from '../../../../packages/core/dist/simulation/invariants/no-late-effect.js';
import { prefixExec } from '../../../../packages/core/dist/simulation/invariants/prefix-exec.js';
import { slotAgreement } from '../../../../packages/core/dist/simulation/invariants/slot-agreement.js';
import { type Changeable, changeMembers, drawQuorums, newEra, newQuorums } from '../changing-members.js';
import { MachineDisks, MachineOnDisk } from '../machine-on-disk.js';
import { type AdminClient, observeUpgrades, sendOperatorRequests } from '../operator-requests.js';
import { cutOffLeaders } from '../partitioned-leaders.js';
import { outlives } from '../placements.js';
import { retryBatches } from '../retried-batches.js';
import { commandsOfBothFormats, replaceAndUpgrade, type Upgradable } from '../upgrade.js';

import { OUTSIDE, SMALL_LOG, small, tornTail } from './common.js';
import { gathered, lateInQuiet, spared, unheardVotes } from './idle-clients.js';

/**
 * Settings for a log that fills quickly. If learners are separate from acceptors, commands can be chosen while no learner takes snapshots.
 */
export const smallLog = (placed: Topology): MultiPaxosSettings => ({
  ...small(placed),
  window: { slots: 8, bytes: 512 },
  commandBytes: 128,
  batchBytes: 128,
  snapshot: { slots: 40, bytes: 1024 },
  logBytes: 4096,
});

/** The invariants of the list that hold for every protocol. */
export const listInvariants = [slotAgreement, prefixExec, logTime, exactlyOnce, noLateEffect, linearizableList, boundedQueues()];

/** Creates the components of a group for each incarnation of a node. */
export type Parts = () => readonly ReturnType<typeof quorums>[];

const replicated =
  (settings: MultiPaxosSettings, rule: Quorums, parts: Parts = () => []) =>
  ({ recorder }: NodeParts) =>
    group(
      'list',
      multiPaxos(settings),
      stateMachine(() => new RecordingMachine(recorder)),
      localReplica(false),
      quorums(rule),
      ...parts(),
    );

/** The list by Multi-Paxos. The invariants observe every command, and their order. */
export const listOn = (placed: Topology, settings = small(placed), rule: Quorums = majority, parts?: Parts): Subject<ListClient> => ({
  topology: placed,
  group: replicated(settings, rule, parts),
  storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
  workload: listWorkload(),
  phrasebook: multiPaxosPhrases,
  invariants: [...listInvariants, ...multiPaxosInvariants({ topology: placed, settings, quorums: rule })],
  coverage: [...multiPaxosCoverage({ isRead: ({ op }) => op === 'length' }), tornTail],
  clientNodes: OUTSIDE,
  mayLose: outlives(rule(placed.playing('acceptor'))),
});

/** The list, which each node keeps on a separate disk from the log. */
export const listOnDisk = (placed: Topology): Subject<ListClient> => {
  const disks = new MachineDisks();
  const subject = listOn(placed);
  return {
    ...subject,
    group: ({ id, recorder, disk }) =>
      group(
        'list',
        multiPaxos(small(placed)),
        stateMachine(() => new MachineOnDisk(new RecordingMachine(recorder), disks.of(id), undefined, () => disk.syncDirectory())),
        localReplica(false),
      ),
    // The list may be ahead of the snapshot that refers to it.
    invariants: [...subject.invariants.filter(({ name }) => name !== 'SnapshotSound'), disks.watched],
  };
};

/** The list, on nodes that run their groups in a worker thread. */
export const listInThreads = (placed: Topology): Subject<ListClient> => {
  const subject = listOn(placed);
  // The list has advanced by the time that the main thread receives the trace event of a snapshot.
  return { ...subject, threads: 1, invariants: subject.invariants.filter(({ name }) => name !== 'SnapshotSound') };
};

/** The list, in a log that older nodes created. A node runs the newer version after its first restart. */
export const upgradedListOn = (placed: Topology): Subject<ListClient & Upgradable> => {
  const subject = listOn(placed);
  return {
    ...subject,
    group: (parts) =>
      group(
        'list',
        multiPaxos({ ...small(placed), ...(parts.incarnation === 1 && { format: PREVIOUS_FORMAT }) }),
        stateMachine(() => new RecordingMachine(parts.recorder)),
        localReplica(false),
      ),
    coverage: [...(subject.coverage ?? []), commandsOfBothFormats],
    operate: replaceAndUpgrade,
  };
};

/** The list, with a membership that varies between three and seven nodes. */
export const changingListOn = (
  placed: Topology,
  rule: Quorums = majority,
  more: MultiPaxosSettings = {},
  parts?: Parts,
): Subject<ListClient & Changeable> => {
  const settings = { ...small(placed), sessions: { sessions: 10, outstanding: 8 }, ...more };
  return {
    ...listOn(placed, settings),
    group: replicated(settings, rule, parts),
    quorums: rule,
    newcomers: ['x', 'y', 'z'],
    invariants: [...listInvariants, ...multiPaxosInvariants({ topology: placed, settings, quorums: rule, changing: true })],
    coverage: [...multiPaxosCoverage({ isRead: ({ op }) => op === 'length' }), newEra, newQuorums],
    operate: changeMembers(placed.nodes, rule, drawQuorums),
    // The operator loses disks, one at a time.
    mayLose: () => false,
  };
};

/** The list, in a log that older nodes created, while client-only nodes request an upgrade and membership changes. */
export const operatedListOn = (placed: Topology): Subject<ListClient & AdminClient> => {
  const settings = { ...small(placed), sessions: { sessions: 10, outstanding: 8 } };
  const isOld = ({ id, incarnation }: NodeParts): boolean => incarnation === 1 && placed.nodes.includes(id);
  return {
    ...changingListOn(placed),
    group: (parts) => replicated({ ...settings, ...(isOld(parts) && { format: PREVIOUS_FORMAT }) }, majority)(parts),
    besides: (parts) => [observeUpgrades(parts)],
    operate: sendOperatorRequests,
  };
};

/** The list, with leaders that are partitioned for seconds, and clients that mostly read. Sessions outlast the partitions. */
export const cutOffListOn = (placed: Topology): Subject<ListClient> => {
  const subject = listOn(placed, { ...small(placed), sessions: { sessions: 100, outstanding: 64 } });
  return {
    ...subject,
    workload: listWorkload(970),
    coverage: [...(subject.coverage ?? []), gathered, spared, unheardVotes, lateInQuiet],
    operate: cutOffLeaders,
  };
};

/** The list, while callers retry several commands of one batch. No session is evicted, so that each retry can get its result. */
export const retriedListOn = (placed: Topology): Subject<ListClient> => ({
  ...listOn(placed, { ...small(placed), sessions: { sessions: 100, outstanding: 64 } }),
  operate: retryBatches,
});
