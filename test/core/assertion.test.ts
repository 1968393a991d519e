import { Effects, type Message } from '@synod/core/consensus';
import { AcceptorRules } from '@synod/core/internal';
import { NEVER } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { DurabilityGate, PendingWrites } from '../../packages/core/src/actor/durability-gate.js';
import { NO_BALLOT } from '../../packages/core/src/consensus/ballot.js';
import { AcceptorBench } from './consensus/acceptor-bench.js';
import { addressOf, ballotOf, entryOf } from './consensus/fixtures.js';
import { ScriptedCluster } from './consensus/scripted-cluster.js';

const failure = (invariant: string): Error =>
  expect.objectContaining({ code: 'ASSERTION_FAILED', message: expect.stringContaining(invariant) });

describe('a failed assertion stops', () => {
  test('an acceptor before it overwrites a chosen entry', () => {
    const acceptor = new AcceptorBench('a1');
    acceptor.accept('1.A', 0, ['x']);
    acceptor.heartbeat('1.A', { commit: 1 });
    expect(acceptor.accept('2.B', 0, ['x'])).toMatchObject([{ kind: 'accepted' }]);

    expect(() => acceptor.accept('3.B', 0, ['y'])).toThrow(failure('a chosen slot never changes its value'));
    acceptor.restart();
    expect(acceptor.prepare('4.B')).toMatchObject([{ kind: 'promise', votes: [{ slot: 0, entry: { origin: 'x' } }] }]);
  });

  test('a learner that receives another entry for an executed slot', () => {
    const cluster = ScriptedCluster.withLeader('A');
    const caughtUp = { kind: 'synod:catchUpResponse', first: 1, entries: [entryOf('y')], commit: 2 } as Message;
    expect(() => cluster.send('A→B', 'learner', 'learner', caughtUp).deliverAll()).toThrow(
      failure('a chosen slot never changes its value'),
    );
  });

  test('an acceptor that a plug-in asks to vote below its promise', () => {
    const state = { promised: ballotOf('2.B'), voted: NO_BALLOT, value: new Uint8Array(0) };
    const effects: unknown[] = [];
    const rules = new AcceptorRules({ tracing: false, gauges: {} }, new Effects((effect) => effects.push(effect)), state);

    expect(() => rules.vote(ballotOf('1.A'), Uint8Array.of(1))).toThrow(failure('a promise never decreases'));
    expect(state).toMatchObject({ promised: ballotOf('2.B'), voted: NO_BALLOT });
    expect(effects).toEqual([]);
  });

  test('a message whose record is not durable', () => {
    const released: unknown[] = [];
    const journal = { append: () => NEVER, checkpoint: () => NEVER };
    const gate = new DurabilityGate(
      journal,
      0,
      (envelope) => released.push(envelope),
      () => {},
      () => {},
    );
    const writes = new PendingWrites('log/acceptor');
    gate.persist(writes, Uint8Array.of(1));
    // The fault: the gate loses track of the actor's batch.
    writes.batch = undefined;

    const envelope = { from: addressOf('a', 'acceptor'), to: addressOf('b', 'leader'), message: { kind: 'accepted' } };
    expect(() => gate.send(writes, envelope)).toThrow(failure('a message never precedes its durable record'));
    expect(released).toEqual([]);
  });
});
