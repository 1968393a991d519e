import { group, majority, type Quorums, quorums, type SynodClient, type SynodSettings, synod, type Topology } from '@synod/core';
import { synodPhrases } from '@synod/core/internal';
import type { Subject } from '@synod/core/simulation';
import { type FastQuorums, type FastSynodSettings, fastSynod } from '@synod/fast-paxos';
import { logStorage } from '@synod/storage-file/log';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { synodCoverage } from '../../../../packages/core/dist/simulation/invariants/synod/coverage.js';
import { synodInvariants } from '../../../../packages/core/dist/simulation/invariants/synod/index.js';
import { fastSynodCoverage } from '../../../../packages/fast-paxos/dist/synod/invariants/coverage.js';
import { fastSynodInvariants } from '../../../../packages/fast-paxos/dist/synod/invariants/index.js';
import { fastSynodPhrases } from '../../../../packages/fast-paxos/dist/synod/transcript-templates.js';
import { decreeWorkload, oneDecree } from '../decree-workload.js';
import { fastDecreeWorkload, LEARN_TIMEOUT_MS } from '../fast-decree-workload.js';
import { outlives } from '../placements.js';
import { OUTSIDE, SMALL_LOG, tornTail } from './common.js';
import { besideChangingLog, LOG } from './dependent-groups.js';

/** Proposers retry within a few round trips, and learners time out before their callers do. */
export const QUICK: SynodSettings<string> = { retry: 100, backoff: { min: 20, max: 1000 }, timeout: 80 };

/** A single decree, whose value must be the same for all clients. */
export const decreeOn = (placed: Topology, settings: SynodSettings<string>, rule: Quorums = majority): Subject<SynodClient<string>> => ({
  topology: placed,
  group: () => group('decree', synod(settings), quorums(rule)),
  storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
  workload: decreeWorkload,
  phrasebook: synodPhrases,
  invariants: [boundedQueues(), ...synodInvariants({ topology: placed, quorums: rule })],
  coverage: synodCoverage,
  clientNodes: OUTSIDE,
  mayLose: outlives(rule(placed.playing('acceptor'))),
});

/** A single decree with membership changes. */
export const changingDecreeOn = (placed: Topology, rule: Quorums = majority): Subject<SynodClient<string>> => ({
  ...decreeOn(placed, QUICK, rule),
  ...besideChangingLog(placed, rule),
  phrasebook: {},
  invariants: [boundedQueues(), ...synodInvariants({ topology: placed, quorums: rule, group: 'decree', log: LOG })],
  coverage: [tornTail],
  model: oneDecree,
});

/** A single decree by Fast Paxos. `uncoordinated` is the number of collisions that acceptors resolve without the coordinator. */
export const fastDecreeOn = (placed: Topology, rule: FastQuorums, uncoordinated: number): Subject<SynodClient<string>> => {
  const settings: FastSynodSettings<string> = {
    ...QUICK,
    timeout: LEARN_TIMEOUT_MS,
    ...(uncoordinated > 0 && { recovery: { uncoordinated } }),
  };
  return {
    topology: placed,
    group: () => group('decree', fastSynod(settings), quorums(rule)),
    storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
    workload: fastDecreeWorkload,
    phrasebook: fastSynodPhrases,
    invariants: [boundedQueues(), ...fastSynodInvariants({ topology: placed, quorums: rule, uncoordinated })],
    coverage: fastSynodCoverage(uncoordinated),
    clientNodes: OUTSIDE,
    mayLose: outlives(rule(placed.playing('acceptor'))),
  };
};
