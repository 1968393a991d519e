import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { NO_EPOCHS } from '../../../../../packages/core/src/consensus/enrolment/data-epochs.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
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

  test('restores its promise and votes, so that an acceptor that restarts often replies like one that never does', () => {
    let checkpoints = 0;
    fc.assert(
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
