import { group, majority, type Quorums, quorums, type SynodClient, type SynodSettings, synod, type Topology } from '@synod/core';
import { boundedQueues, type Subject, synodCoverage, synodInvariants } from '@synod/core/simulation';
import { synodPhrases } from '@synod/core/tracing';
import { type FastQuorums, type FastSynodSettings, fastSynod, fastSynodPhrases } from '@synod/fast-paxos';
import { fastSynodCoverage, fastSynodInvariants } from '@synod/fast-paxos/simulation';
import { logStorage } from '@synod/storage-file/log';
import { decreeWorkload, oneDecree } from '../decree-workload.js';
import { fastDecreeWorkload, LEARN_TIMEOUT_MS } from '../fast-decree-workload.js';
import { outlives } from '../placements.js';
import { OUTSIDE, SMALL_LOG, tornTail } from './common.js';
import { besideChangingLog, LOG } from './dependent-groups.js';

/** Proposers retry within a few round trips, and learners time out before their callers do. */
export const QUICK: SynodSettings<string> = { retry: 100, backOff: { least: 20, most: 1000 }, patience: 80 };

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
    patience: LEARN_TIMEOUT_MS,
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
