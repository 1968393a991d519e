import { type ActorContext, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../../packages/core/src/actor/address.js';
import type { ConfigPhase } from '../../../../../packages/core/src/consensus/membership/inherited-membership.js';
import { ProposerLog } from '../../../../../packages/core/src/consensus/register/proposer/proposer-log.js';
import { type Sweep, TombstoneCollector } from '../../../../../packages/core/src/consensus/register/proposer/tombstone-collector.js';

const at = (round: number) => ({ round, node: 'P' });

/** The tombstone collector of proposer P, with the proposers P and Q and the acceptors a and b. The test completes each sweep. */
class Deletions {
  readonly sweeps: { readonly key: string; readonly done: Parameters<Sweep>[2] }[] = [];
  readonly deletion: TombstoneCollector;
  now = 0;
  isReady = true;
  readonly #log: ProposerLog;
  #sent: string[] = [];

  constructor() {
    const book = new AddressBook();
    const context = { now: () => this.now, address: (role: string, node = 'P') => book.of(node, 'registers', role) };
    const effects = new Effects((effect) => {
      if (effect.effect === 'send') this.#sent.push(`${effect.message.kind} → ${effect.to.node}`);
    });
    const term = { number: 0, proposers: ['P', 'Q'], quorum: { members: ['a', 'b'] } } as unknown as ConfigPhase;
    this.#log = new ProposerLog(effects as Effects<never>, { records: [] });
    this.deletion = new TombstoneCollector(
      context as unknown as ActorContext,
      effects as Effects<never>,
      () => (this.isReady ? term : undefined),
      200,
      this.#log,
      (key, _, done) => void this.sweeps.push({ key, done }),
    );
  }

  get left(): readonly string[] {
    return [...this.#log.keysToDelete];
  }

  /** Returns the messages sent since the last call. */
  takeSent(): readonly string[] {
    return this.#sent.splice(0);
  }

  delete(...keys: readonly string[]): this {
    for (const key of keys) {
      this.deletion.schedule(key);
      this.deletion.start();
    }
    return this;
  }

  /** All acceptors have voted for the tombstone, at this ballot. */
  swept(round: number, sweep = this.sweeps.length - 1): this {
    this.sweeps[sweep]?.done({ ballot: at(round) });
    return this;
  }

  forgotten(key: string, round: number, ...nodes: readonly string[]): this {
    for (const node of nodes) this.deletion.onForgetReply(node, { key, ballot: at(round), age: 1 } as never);
    return this;
  }

  erased(key: string, round: number, gone: boolean, ...nodes: readonly string[]): this {
    for (const node of nodes) this.deletion.onEraseReply(node, { key, ballot: at(round), gone } as never);
    return this;
  }

  after(ms: number): this {
    this.now += ms;
    this.deletion.tick();
    return this;
  }
}

test('only replies for the current key and tombstone count', () => {
  const t = new Deletions().delete('k').erased('k', 5, true, 'a', 'b').swept(5);
  expect(t.takeSent()).toEqual(['forget → P', 'forget → Q']);
  t.forgotten('other', 5, 'P').forgotten('k', 4, 'P').forgotten('k', 5, 'Q');
  expect(t.takeSent()).toEqual([]);
  t.forgotten('k', 5, 'P');
  expect(t.takeSent()).toEqual(['erase → a', 'erase → b']);
  t.erased('other', 5, true, 'a').erased('k', 4, true, 'a').erased('k', 5, true, 'b');
  expect(t.left).toEqual(['k']);
  expect(t.erased('k', 5, true, 'a').left).toEqual([]);
});

test('a request is resent only to nodes that have not replied', () => {
  const t = new Deletions().delete('k').swept(5).forgotten('k', 5, 'P');
  t.takeSent();
  expect(t.after(200).takeSent()).toEqual(['forget → Q']);
  t.forgotten('k', 5, 'Q').erased('k', 5, true, 'b').takeSent();
  expect(t.after(200).takeSent()).toEqual(['erase → a']);
});

test('a deletion starts over if an acceptor could not erase the key', () => {
  const t = new Deletions().delete('k').swept(5).forgotten('k', 5, 'P', 'Q').erased('k', 5, false, 'a').erased('k', 5, true, 'b');
  expect([t.left, t.after(1000).sweeps.length]).toEqual([['k'], 2]);
});

test('a sweep that completes after its timeout is ignored', () => {
  const t = new Deletions().delete('k', 'l').after(2000).after(1000);
  expect(t.sweeps.map(({ key }) => key)).toEqual(['k', 'l']);
  expect(t.swept(5, 0).takeSent()).toEqual([]);
  t.after(2000).after(1000).swept(7);
  expect(t.takeSent()).toHaveLength(2);
  t.swept(5, 0).forgotten('k', 7, 'P', 'Q');
  expect(t.takeSent()).toEqual(['erase → a', 'erase → b']);
});

test('a key that is deleted again during its erasure is collected again', () => {
  const t = new Deletions().delete('k').swept(5).forgotten('k', 5, 'P', 'Q').erased('k', 5, true, 'a');
  t.deletion.schedule('k');
  expect(t.erased('k', 5, true, 'b').left).toEqual(['k']);
  t.after(1).swept(9).forgotten('k', 9, 'P', 'Q').erased('k', 9, true, 'a', 'b');
  expect([t.left, t.after(1).sweeps.length]).toEqual([[], 2]);
});

test('a key that is scheduled before its tombstone is chosen is collected only once', () => {
  const t = new Deletions();
  t.deletion.schedule('k');
  t.after(1).deletion.start();
  t.swept(5).forgotten('k', 5, 'P', 'Q').erased('k', 5, true, 'a', 'b');
  expect([t.left, t.after(1).sweeps.length]).toEqual([[], 1]);
});

test('keys are collected one at a time, and only once the membership is known', () => {
  const t = new Deletions();
  t.isReady = false;
  t.deletion.restart();
  expect(t.delete('k', 'l').sweeps).toEqual([]);
  t.isReady = true;
  expect(t.after(1000).sweeps.map(({ key }) => key)).toEqual(['k']);
  t.deletion.restart();
  expect(t.after(1000).sweeps.map(({ key }) => key)).toEqual(['k', 'l']);
});
