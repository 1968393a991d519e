import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  type DataEpoch,
  type DataEpochs,
  lastEpochOf,
  NO_EPOCHS,
} from '../../../../../packages/core/src/consensus/enrolment/data-epochs.js';
import type { RecordDataDirectory } from '../../../../../packages/core/src/consensus/enrolment/messages.js';
import { recoverAcceptor } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { byTier, FIRST_SEED } from '../../../../support/tier.js';
import { AcceptorBench, promised, votesOf } from '../../acceptor-bench.js';
import { addressOf } from '../../fixtures.js';

const step = fc.oneof(
  fc.record({ act: fc.constant('prepare' as const), ballot: fc.constantFrom('1.A', '2.B', '3.A', '3.C', '7.B'), from: fc.nat(12) }),
  fc.record({
    act: fc.constant('accept' as const),
    ballot: fc.constantFrom('1.A', '2.B', '3.A', '3.C', '7.B'),
    from: fc.nat(6),
    count: fc.integer({ min: 1, max: 4 }),
    commit: fc.nat(14),
    truncate: fc.nat(12),
  }),
  fc.record({ act: fc.constant('heartbeat' as const), ballot: fc.constantFrom('2.B', '3.C'), commit: fc.nat(14), truncate: fc.nat(12) }),
  fc.record({
    act: fc.constant('enrol' as const),
    node: fc.constantFrom('a2', 'x'),
    generation: fc.constantFrom('first', 'second'),
    epochs: fc.record({ first: fc.integer({ min: 1, max: 3 }), nonces: fc.array(fc.nat(1), { maxLength: 3 }) }),
  }),
  fc.record({ act: fc.constant('restart' as const) }),
);

describe('recovery', () => {
  // A small log, so that checkpoints happen: each entry takes some 50 bytes.
  const options = { ...DEFAULTS, snapshot: { slots: 1000, bytes: 400 } };
  const bench = () => new AcceptorBench('a1', ['a1'], 'without a learner', options);

  const perform = (acceptor: AcceptorBench, next: typeof step extends fc.Arbitrary<infer S> ? S : never): string[] => {
    const answers = ((): readonly { kind: string }[] => {
      switch (next.act) {
        case 'prepare':
          return acceptor.prepare(next.ballot, next.from);
        case 'accept':
          // The payload reveals the ballot. The identifying fields depend only on the slot, because a chosen slot must keep its entry.
          return acceptor.accept(
            next.ballot,
            next.from,
            Array.from({ length: next.count }, (_, i) => `slot ${next.from + i} at ${next.ballot}`),
            next,
          );
        case 'heartbeat':
          return acceptor.heartbeat(next.ballot, next);
        case 'enrol':
          return acceptor.receive({ kind: 'enrol', generation: next.generation, epochs: next.epochs }, addressOf(next.node, 'leader'));
        case 'restart':
          return [];
      }
    })();
    return answers.map(({ kind }) => kind);
  };

  test('restores its promise and votes, so that an acceptor that restarts often replies like one that never does', async () => {
    let checkpoints = 0;
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const [steady, restarting] = [bench(), bench()];
        // A restart may undo a truncation, so proposals stay above the truncation point, where both acceptors store votes.
        let truncated = 0;
        for (const one of steps) {
          // A restarted acceptor does not know to which phase 1 it promised this ballot, and replies to none.
          if (one.act === 'prepare' && one.ballot === steady.gauges.promised) continue;
          if ('truncate' in one) truncated = Math.max(truncated, one.truncate);
          const next = one.act === 'accept' ? { ...one, from: truncated + one.from } : one;
          if (next.act === 'restart') restarting.restart();
          expect(perform(restarting, next)).toEqual(perform(steady, next));
          for (const bench of [steady, restarting])
            if (bench.checkpoint !== undefined && bench.records.length === 0)
              bench.receive({ kind: 'checkpointed' }, addressOf('a1', 'acceptor'));
        }
        restarting.restart();
        const ask = { kind: 'probe', nonce: 0, silence: 0 } as const;
        expect(restarting.receive(ask)).toEqual(steady.receive(ask));
        // The truncation point is ignored, because a restart may lower it.
        const onRecord = (acceptor: AcceptorBench, node: string): object[] =>
          acceptor
            .receive({ kind: 'enrol', generation: 'third', epochs: NO_EPOCHS }, addressOf(node, 'leader'))
            .map((answer) => ({ ...answer, settled: undefined }));
        for (const node of ['a2', 'x']) expect(onRecord(restarting, node)).toEqual(onRecord(steady, node));
        const [live, recovered] = [steady.prepare('9.Z'), restarting.prepare('9.Z')];
        const forgotten = Math.max(...promised(live).map((promise) => promise.truncated));
        const kept = (answers: typeof live): string[] => votesOf(answers).filter((vote) => Number.parseInt(vote, 10) >= forgotten);
        expect(kept(recovered).sort()).toEqual(kept(live).sort());
        if (restarting.checkpoint !== undefined) checkpoints++;
      }),
      { numRuns: byTier(200, 800), seed: FIRST_SEED },
    );
    expect(checkpoints).toBeGreaterThan(0);
  });
});

describe('the persisted state of an acceptor', () => {
  const options = { ...DEFAULTS, snapshot: { slots: 1000, bytes: 400 } };

  test('keeps its epochs from the last one that every acceptor has recorded, also in a checkpoint', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2'], 'without a learner', options);
    const epochs = (): DataEpochs => (acceptor.start().find(({ kind }) => kind === 'enrol') as RecordDataDirectory).epochs;
    const answer = (recorded: DataEpoch, ...nodes: string[]): void => {
      for (const node of nodes)
        acceptor.receive({ kind: 'enrolled', generation: 'first', recorded, formed: true, admitted: true }, addressOf(node, 'acceptor'));
    };
    const two = epochs();
    answer(lastEpochOf(two), 'a1');
    const three = epochs();
    expect(three).toEqual({ first: 1, nonces: [...two.nonces, expect.any(Number)] });
    answer(lastEpochOf(three), 'a1', 'a2');
    const four = epochs();
    expect(four).toEqual({ first: 3, nonces: [lastEpochOf(three).nonce, expect.any(Number)] });
    answer(lastEpochOf(four), 'a1', 'a2');
    for (let slot = 0; acceptor.checkpoint === undefined; slot++) acceptor.accept('1.A', slot, ['x'], { commit: slot, truncate: slot });
    const five = epochs();
    expect(five).toEqual({ first: 4, nonces: [lastEpochOf(four).nonce, expect.any(Number)] });
    expect(epochs()).toEqual({ first: 4, nonces: [...five.nonces, expect.any(Number)] });
  });

  test('is rejected as an old copy however often that copy was started', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    for (let starts = 0; starts < 1100; starts++) acceptor.start();
    const recorded = { epoch: 2, nonce: 2 ** 32 - 1 };
    const answer = { kind: 'enrolled', generation: 'first', recorded, formed: true, admitted: true } as const;
    expect(() => acceptor.receive(answer, addressOf('a2', 'acceptor'))).toThrow('is an old copy');
  });

  test('of a new acceptor starts at the truncation point of the others, also after a restart', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3'], 'without a learner', DEFAULTS, () => {}, 500);
    expect(acceptor.prepare('1.A')).toMatchObject([{ kind: 'promise', chosen: 500, truncated: 500, votes: [] }]);
    expect(acceptor.accept('1.A', 3, ['x'])).toMatchObject([{ kind: 'accepted', first: 3 }]);
    expect(acceptor.accept('1.A', 500, ['y'])).toMatchObject([{ kind: 'accepted', first: 500 }]);
    acceptor.restart();
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise', chosen: 500, truncated: 500, votes: [{ slot: 500 }] }]);
  });

  // Found by seed 210727 of multi-paxos-store on seven nodes: a late enrolment of a rejected copy reached a node that had lost its data.
  test('is not rejected on the evidence of an acceptor that is not formed', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    for (let starts = 0; starts < 3; starts++) acceptor.start();
    const recorded = { epoch: 2, nonce: 2 ** 32 - 1 };
    const answer = { kind: 'enrolled', generation: 'first', recorded, admitted: false } as const;
    acceptor.receive({ ...answer, formed: false }, addressOf('a2', 'acceptor'));
    expect(() => acceptor.receive({ ...answer, formed: true }, addressOf('a2', 'acceptor'))).toThrow('is an old copy');
  });

  // Found by seed 600758 of multi-paxos-flexible on three nodes: the record of an epoch was lost along with a rejected copy.
  test('counts as recorded everywhere only once every acceptor that recorded it is admitted itself', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    acceptor.start();
    const { epochs } = acceptor.start().find(({ kind }) => kind === 'enrol') as RecordDataDirectory;
    const answer = { kind: 'enrolled', generation: 'first', recorded: lastEpochOf(epochs), formed: true } as const;
    const isRecordedAfter = (node: string, admitted: boolean): unknown => {
      acceptor.receive({ ...answer, admitted }, addressOf(node, 'acceptor'));
      return acceptor.gauges.onRecord;
    };
    expect(isRecordedAfter('a1', true)).toBe(false);
    expect(isRecordedAfter('a2', true)).toBe(false);
    expect(isRecordedAfter('a3', false)).toBe(false);
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
    expect(isRecordedAfter('a3', true)).toBe(true);
  });

  test('stays in its last epoch once the list of epochs is full, and is still admitted', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    for (let starts = 0; starts < 1100; starts++) acceptor.start();
    const { epochs } = acceptor.start().find(({ kind }) => kind === 'enrol') as RecordDataDirectory;
    expect(epochs.nonces.length).toBe(1024);
    for (const node of ['a1', 'a2'])
      acceptor.receive(
        { kind: 'enrolled', generation: 'first', recorded: lastEpochOf(epochs), formed: true, admitted: true },
        addressOf(node, 'acceptor'),
      );
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
  });

  test('is rejected if an acceptor did not write it', () => {
    expect(() => recoverAcceptor({ records: [Uint8Array.of(99)] })).toThrow(/a record of unknown kind 99.* written by a newer version/);
    expect(() => recoverAcceptor({ records: [Uint8Array.of(1, 0, 0)] })).toThrow('bytes expected');
  });
});
