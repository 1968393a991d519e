import { groupVerdict, nodeVerdict } from '@synod/core/internal/text';
import type { OutageCause } from '@synod/core/text';
import { expect, test } from 'vitest';
import type { VerdictEvidence } from '../../../packages/core/src/status/verdict.js';

const MEMBER: VerdictEvidence = { state: 'running', watchesQuorum: true, hasReplica: true, isMemoryFull: false };
const CLIENT = { watchesQuorum: false, hasReplica: false };
const LEARNER = { watchesQuorum: false };
const CUT_OFF = { noQuorum: 'no node leads' };
const QUARANTINED = { quarantined: { slot: 7 } };

test.each<[Partial<VerdictEvidence>, OutageCause, reads: boolean]>([
  [{ state: 'starting', ...CUT_OFF }, 'NOT_RUNNING', false],
  [{ blockedThread: 'the worker is blocked', ...CUT_OFF }, 'THREAD_BLOCKED', false],
  [{ ...CUT_OFF, stalledAt: 7, isMemoryFull: true }, 'NO_QUORUM', false],
  [{ ...CUT_OFF, ...QUARANTINED }, 'COMMAND_QUARANTINED', false],
  [{ health: { state: 'checking' }, stalledAt: 7 }, 'REPLICA_CHECKING', false],
  [{ health: { state: 'repairing' } }, 'REPLICA_REPAIRING', false],
  [{ health: { state: 'failed' } }, 'REPLICA_FAILED', false],
  [{ health: { state: 'serving' }, stalledAt: 7 }, 'REPLICA_STALLED', false],
  [{ stallReason: 'the database lacks disk space' }, 'REPLICA_STALLED', false],
  [{ hasReplica: false, unreachableReplicas: ['d'] }, 'NO_REPLICA', false],
  [{ fullDisks: ['b', 'c'] }, 'DISKS_FULL', true],
  [{ isLogFull: true }, 'LOG_FULL', true],
  [{ isLogFull: false, unchosenAt: 7 }, 'PROPOSAL_STALLED', true],
  [{ fullDisks: [], isMemoryFull: true }, 'MEMORY_FULL', true],
])('a node with %j reports %s', (evidence, cause, reads) => {
  expect(nodeVerdict({ ...MEMBER, ...evidence })).toMatchObject({ writes: false, reads, cause, reason: expect.any(String) });
});

test.each<[string, readonly Partial<VerdictEvidence>[], OutageCause | undefined]>([
  ['one node is cut off', [CUT_OFF, {}, {}], undefined],
  ['one replica has quarantined a command', [QUARANTINED, {}, {}], undefined],
  ['one node has free memory', [{ isMemoryFull: true }, { isMemoryFull: true }, {}], undefined],
  ['only a learner still executes', [QUARANTINED, QUARANTINED, LEARNER], undefined],
  ['only a client and a learner have not noticed the lost quorum', [CUT_OFF, CLIENT, LEARNER], 'NO_QUORUM'],
  ['the other nodes are starting', [{ state: 'starting' }, CUT_OFF], 'NO_QUORUM'],
  ['only a client has not quarantined the command', [QUARANTINED, QUARANTINED, CLIENT], 'COMMAND_QUARANTINED'],
  ['the only healthy replica is cut off', [CUT_OFF, QUARANTINED, QUARANTINED], 'COMMAND_QUARANTINED'],
  ['only the leader knows of the full disks', [{}, { fullDisks: ['a', 'c'] }, {}], 'DISKS_FULL'],
])("the group's verdict when %s", (_, nodes, cause) => {
  const verdict = groupVerdict(nodes.map((evidence) => nodeVerdict({ ...MEMBER, ...evidence })));
  expect([verdict.cause, verdict.writes]).toEqual([cause, cause === undefined]);
});
