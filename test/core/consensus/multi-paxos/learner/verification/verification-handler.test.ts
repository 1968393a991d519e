import { msgpack } from '@synod/core';
import { describe, expect, test } from 'vitest';
import type { MultiPaxosMessage } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { kindsOf } from '../../../fixtures.js';
import type { RoleBench } from '../../../role-bench.js';
import { type LearnerSetup, LOG, RepairableMachine, startLearner, transfer, upToDate } from '../learner-bench.js';
import { LOG_START, replicaOf } from '../log-fixtures.js';

/** A list machine whose commands all need verification. Its checksum is the number of commands, which follow `LOG_START`. */
class VerifiedMachine extends RepairableMachine {
  readonly verification = {
    end: () => (this.applied.length === 0 ? 0 : LOG_START.length + this.applied.length),
    checksum: () => this.applied.length,
    slotDigest: () => this.applied.length,
  };
}

const PEERS = ['learner@b', 'learner@c'];
/** The position and the checksum after `LOG`. */
const END = { next: LOG.length, checksum: 2 };
const DURABLE = { kind: 'checksumsDurable', end: END.next } as const;

/** Returns the report of a peer that has recorded `checksum` after `LOG`. */
const reportOf = (checksum: number, isVerified = false): MultiPaxosMessage => ({
  kind: 'checksumReport',
  recorded: { ...END, checksum },
  verifiedEnd: isVerified ? END.next : 0,
  verifiedChecksum: isVerified ? checksum : undefined,
  standing: 'verifiable',
  changes: [],
});

const started = (setup?: LearnerSetup): RoleBench => startLearner({ replica: replicaOf(new VerifiedMachine()), ...setup });
/** Returns a learner that has executed `LOG`, and must reply to its two batches. */
const executed = (): RoleBench => started().receive({ kind: 'decided', first: 0, entries: LOG, answer: true }).clear();
const verify = (t: RoleBench): RoleBench => t.receive(DURABLE).receive(reportOf(END.checksum), 'learner@b');

describe('a learner with write verification', () => {
  test('exchanges reports with its peers when it starts', () => {
    const t = started();
    // The format of an empty log is unknown, so the request is the empty window that older releases understand.
    expect([t.receiversOf('checksumReport'), t.receiversOf('synod:snapshotWindow')]).toEqual([PEERS, PEERS]);
  });

  test.each<[string, MultiPaxosMessage, MultiPaxosMessage]>([
    ['its own record', reportOf(END.checksum), DURABLE],
    ["a peer's report", DURABLE, reportOf(END.checksum)],
  ])('withholds results, reads and snapshots until %s completes a majority', (_, first, second) => {
    const t = executed().receive({ kind: 'query', origin: 'b', id: 1, index: END.next, queries: [msgpack().encode(0)] });
    const releasedBy = (message: MultiPaxosMessage) => [
      kindsOf(t.receive(message, 'learner@b').take('reply', 'synod:queryResults')),
      t.checkpoints.length,
    ];
    expect([first, second].map(releasedBy)).toEqual([
      [[], 0],
      [['reply', 'reply', 'synod:queryResults'], 1],
    ]);
  });

  test('repeats its request for reports until its writes are verified', () => {
    const t = executed();
    expect(t.fire('verification').fire('verification').receiversOf('checksumRequest')).toEqual([...PEERS, ...PEERS]);
    expect([verify(t).fire('verification').take('checksumRequest'), t.timers.verification]).toEqual([[], undefined]);
  });

  test.each<MultiPaxosMessage>([{ kind: 'checksumRequest' }, { kind: 'synod:snapshotWindow', transfer: 0, from: 1, end: 0 }])(
    'answers $kind with its durable checksum',
    (request) => {
      const t = executed().receive(DURABLE).clear().receive(request, 'learner@b');
      expect(t.take('checksumReport', 'synod:snapshotSizeOrGone')).toMatchObject(PEERS.map((to) => ({ to, recorded: END })));
    },
  );

  test('releases its results while a peer runs a release without verification', () => {
    const t = executed().receive({ kind: 'synod:snapshotSizeOrGone', transfer: 0, bytes: 0 }, 'learner@b');
    expect(t.take('reply')).toHaveLength(2);
    const query = { kind: 'query', origin: 'b', id: 1, index: END.next, queries: [] } as const;
    expect(t.receive(reportOf(END.checksum), 'learner@b').receive(query).take('synod:queryResults')).toEqual([]);
  });

  test('keeps its checksums when a snapshot releases the replay digests', () => {
    const { aside, checkpoints } = verify(executed()).receive({ kind: 'checkpointed' });
    const restarted = started({ aside, checkpoint: checkpoints[0] as Uint8Array[] });
    expect(restarted.take('checksumReport')[0]).toMatchObject({ recorded: END, verifiedEnd: END.next });
  });

  test('withdraws its checksum when a majority has verified another', () => {
    const t = executed().receive(DURABLE);
    for (const peer of PEERS) t.receive(reportOf(9, true), peer);
    expect([t.take('checksumReport').at(-1), t.take('reply')]).toMatchObject([{ standing: 'repairing', recorded: undefined }, []]);
  });

  test('records the checksum of an installed snapshot only once it has saved that state', () => {
    const t = transfer(upToDate(), started().clear());
    expect(t.receiversOf('checksumRequest')).toEqual(PEERS);
    expect(t.clear().receive(DURABLE).take('checksumReport')).toEqual([]);
    expect(t.receive({ kind: 'checkpointed' }).receive(DURABLE).take('checksumReport')).toMatchObject(PEERS.map(() => ({ recorded: END })));
  });

  test('passes on an installed snapshot only once it is verified', () => {
    const t = transfer(upToDate(), started()).receive({ kind: 'checkpointed' });
    const served = (): string[] => {
      t.receive({ kind: 'catchUp', next: 0 }, 'learner@c').receive({ kind: 'snapshotRequest', transfer: 1, fragment: 0 }, 'learner@c');
      return kindsOf(t.take('snapshotOffer', 'snapshotFragment'));
    };
    expect(served()).toEqual([]);
    verify(t);
    expect(served()).toEqual(['snapshotOffer', 'snapshotFragment']);
  });
});
