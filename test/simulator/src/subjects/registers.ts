import { group, majority, type Quorums, quorums, type RegisterClient, register, type Topology } from '@synod/core';
import type { Subject } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { registerPhrases } from '../../../../packages/core/dist/consensus/register/transcript-templates.js';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { registerCoverage, registerInvariants } from '../../../../packages/core/dist/simulation/invariants/register/index.js';
import { coverageBeside, phrasesBeside } from '../membership-logs.js';
import { outlives } from '../placements.js';
import { MANY, registeredChanges, registerWorkload, textRegisters } from '../register-workload.js';
import { OUTSIDE, SMALL_LOG, tornTail } from './common.js';
import { besideChangingLog, LOG } from './dependent-groups.js';

/** Registers that hold strings, checked key by key. */
export const registersOn = (placed: Topology, rule: Quorums = majority): Subject<RegisterClient<string>> => ({
  topology: placed,
  group: () =>
    group('registers', register<string>({ checkpointBytes: 4096, cachedKeys: 3, changes: registeredChanges ?? {} }), quorums(rule)),
  storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
  workload: registerWorkload(),
  model: textRegisters,
  phrasebook: registerPhrases,
  invariants: [boundedQueues(), ...registerInvariants({ topology: placed, quorums: rule })],
  coverage: [...registerCoverage(), tornTail],
  clientNodes: OUTSIDE,
  mayLose: outlives(rule(placed.playing('acceptor'))),
});

export const changingRegistersOn = (placed: Topology, rule: Quorums = majority): Subject<RegisterClient<string>> => ({
  ...registersOn(placed, rule),
  ...besideChangingLog(placed, rule),
  phrasebook: phrasesBeside(),
  workload: registerWorkload(MANY),
  invariants: [boundedQueues(), ...registerInvariants({ topology: placed, quorums: rule, group: 'registers', log: LOG })],
  coverage: [...coverageBeside(), tornTail],
});
