import { describe, expect, test } from 'vitest';
import type { Accept } from '../../../../packages/core/src/consensus/register/messages.js';
import { Bench } from './harness.js';

// The schedules in which a key is lost, or comes back, if a rule of `consensus/RULES.md` §3.6 is broken.

const set = (value: number) => () => value;
const done = (value: unknown) => ({ status: 'done', value: expect.objectContaining({ value }) });

/** Takes over the states, while these acceptors answer. */
const takenOver = (t: Bench, proposer: string, ...acceptors: string[]): string | undefined => {
  for (let times = 0; times < 10 && t.takeOver(proposer) !== undefined; times++) {
    t.deliverAll(proposer, ...acceptors);
    t.now += 250;
    t.fire(proposer, 'look');
  }
  return t.takeOver(proposer);
};

describe('when the acceptors of registers change', () => {
  test('states are taken over, and the old ones are needed no more', () => {
    const t = new Bench();
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('b1', 'b2', 'b3');
    expect(takenOver(t, 'P1')).toBeUndefined();
    t.settle();
    t.deliverAll('P2');
    const read = t.read('P2');
    t.finish('P2', 'b1', 'b2');
    expect(read.settlement).toEqual(done(5));
  });

  test('the old ones are needed until every key is written again, and until enough of them have told which keys there are', () => {
    const t = new Bench();
    t.ask('P1', set(5));
    t.finish('P1', 'a1', 'a2');
    t.change('b1', 'b2', 'b3');
    t.takeOver('P1');
    t.deliver('P1→*', 'survey').deliver('*→P1', 'surveyed');
    // a3 has never heard of the key.
    t.deliver('P1→a3', 'list').deliver('a3→P1', 'listed');
    expect(t.takeOver('P1')).toBe('0 of 0 keys are migrated');
    t.deliver('P1→a1', 'list').deliver('a1→P1', 'listed');
    for (const kind of ['survey', 'surveyed', 'prepare', 'promise'] as const) t.deliver('*→*', kind);
    // Its state is found, and no new acceptor has voted for it.
    expect(t.wire.take('P1→*', ['accept'])).not.toEqual([]);
    expect(t.takeOver('P1')).toBe('0 of 1 keys are migrated');
    expect(takenOver(t, 'P1')).toBeUndefined();
  });

  test('phase 1 needs the old ones until then', () => {
    const t = new Bench();
    t.ask('P1', set(5));
    t.finish('P1', 'a1', 'a2');
    t.change('a3', 'b2', 'b3');
    // The term has begun, and no key is taken over.
    t.takeOver('P1');
    t.deliver('P1→*', 'survey').deliver('*→P1', 'surveyed').deliver('P1→a2,a3', 'list').lose('*→*');
    const read = t.read('P2');
    t.finish('P2', 'a3', 'b2', 'b3');
    expect(read.settlement).toBeUndefined();
    t.now += 250;
    for (let tries = 0; tries < 5; tries++) t.fire('P2', 'look').finish('P2');
    expect(read.settlement).toEqual(done(5));
  });

  test('an acceptor that has told of its keys votes in no earlier term', () => {
    const t = new Bench();
    t.ask('P1', set(5));
    t.finish('P1');
    // P2 has found the state, and its proposal is late.
    const late = t.ask('P2', set(6));
    t.deliver('P2→*', 'prepare').deliver('*→P2', 'promise');
    const accepts = t.wire.take('P2→*', ['accept']);
    t.change('b1', 'b2', 'b3');
    expect(takenOver(t, 'P1')).toBeUndefined();
    for (const accept of accepts) t.wire.push(accept);
    t.deliver('P2→*', 'accept').deliver('*→P2', 'accepted');
    expect(late.settlement).toBeUndefined();
    t.settle();
    const read = t.read('P3');
    for (let tries = 0; tries < 5; tries++) t.fire('P3', 'look').finish('P3', 'b1', 'b2', 'b3');
    expect(read.settlement).toEqual(done(5));
  });

  test('a proposer that is no longer a member keeps nobody waiting, and says what may have happened', () => {
    const t = new Bench();
    const proposed = t.ask('P1', set(5));
    t.deliver('P1→*', 'prepare').deliver('*→P1', 'promise').lose('P1→*');
    const waiting = t.ask('P1', set(6));
    t.leave('P1');
    expect(proposed.settlement).toMatchObject({ status: 'unknown', reason: 'P1 is no longer a member' });
    expect(waiting.settlement).toMatchObject({ status: 'refused', reason: 'P1 is no longer a member' });
    expect(t.read('P1').settlement).toMatchObject({ status: 'refused' });
  });

  test('a deleted key does not come back with an acceptor that was away', () => {
    const t = new Bench();
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('a1', 'a2', 'b3');
    expect(takenOver(t, 'P1')).toBeUndefined();
    t.settle('P1', 'P2', 'P3', 'a1', 'a2', 'b3');
    for (const proposer of ['P1', 'P2', 'P3']) t.deliverAll(proposer, 'a1', 'a2', 'b3');
    t.delete('P1');
    t.deliver('P1→*', 'prepare').deliver('*→P1', 'promise');
    const accepts = t.wire.take('P1→*', ['accept']);
    const [ballot] = accepts.map(({ message }) => (message as Accept).ballot);
    for (const accept of accepts) t.wire.push(accept);
    t.finish('P1');
    for (const node of ['a1', 'a2', 'b3']) t.tell(node, { kind: 'erase', key: 'k', ballot, ages: [] }, 'P1');
    expect(['a1', 'a2', 'b3', 'a3'].map((node) => t.gauges(node).keys)).toEqual([0, 0, 0, 1]);
    // a3 has the state of the first term still.
    t.change('a1', 'a2', 'a3');
    const read = t.read('P2');
    t.finish('P2');
    expect(takenOver(t, 'P1')).toBeUndefined();
    t.settle();
    const again = t.read('P3');
    for (let tries = 0; tries < 5; tries++) t.fire('P3', 'look').finish('P3');
    expect([read.settlement, again.settlement]).toEqual([done(undefined), done(undefined)]);
  });

  /** These proposers have ballots in the term in which states are taken over, and no acceptor has told of its keys. */
  const begun = (t: Bench, ...proposers: string[]): void => {
    for (const proposer of proposers) {
      t.takeOver(proposer);
      for (let times = 0; times < 2; times++) t.deliver(`${proposer}→*`, 'survey').deliver(`*→${proposer}`, 'surveyed');
      t.lose(`${proposer}→*`, 'list');
    }
  };

  test('what a proposer remembers of a key is for the members before', () => {
    const t = new Bench({ cachedKeys: 8 });
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('a1');
    begun(t, 'P1');
    const late = t.ask('P1', set(6));
    // Enough to vote now, and too few for what P2 has not heard of.
    t.finish('P1', 'a1');
    const read = t.read('P2');
    t.finish('P2', 'a2', 'a3');
    expect([late.settlement, read.settlement]).toEqual([undefined, done(5)]);
  });

  test('what was begun with those before goes on when they are turned off', () => {
    const t = new Bench();
    const late = t.ask('P1', set(5), undefined, 60_000);
    t.lose('P1→*');
    t.change('b1', 'b2', 'b3');
    expect(takenOver(t, 'P2')).toBeUndefined();
    t.settle();
    for (let tries = 0; tries < 5; tries++) {
      t.now += 250;
      t.fire('P1', 'look').finish('P1', 'b1', 'b2', 'b3');
    }
    expect(late.settlement).toEqual(done(5));
  });

  test('no key is erased until they are taken over: its old state would be found', () => {
    const t = new Bench();
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('b1', 'b2', 'b3');
    begun(t, 'P1');
    t.remove('P1');
    for (let times = 0; times < 5; times++) {
      t.finish('P1').now += 250;
      t.fire('P1', 'deletion');
    }
    const read = t.read('P1');
    t.finish('P1');
    expect(read.settlement).toEqual(done(undefined));
  });

  describe('twice, and a proposer hears of both at once', () => {
    /** P2 hears nothing of a change that takes over the states and is settled. */
    const changed = (t: Bench, ...acceptors: string[]): void => {
      t.deaf.add('P2');
      t.change(...acceptors);
      expect(takenOver(t, 'P1', 'a1', 'a2', 'a3', 'b2', 'b3')).toBeUndefined();
      t.settle().lose('*→P2').lose('P2→*');
    };
    const finish = (t: Bench): void => {
      for (let tries = 0; tries < 10; tries++) {
        t.now += 350;
        t.fire('P2', 'look').finish('P2');
      }
    };

    test.each([
      ['promise', 0],
      ['accepted', 0],
      ['accepted', 8],
    ])('it goes on after a late %s of the first members, with %i keys in its cache', (kind, cachedKeys) => {
      const t = new Bench({ cachedKeys });
      t.ask('P2', set(5));
      t.finish('P2');
      const first = t.ask('P2', set(6), undefined, 60_000);
      t.deliver('P2→*', 'prepare');
      if (kind === 'accepted') t.deliver('*→P2', 'promise').deliver('P2→*', 'accept');
      const late = t.wire.take('*→P2', [kind]);
      expect(late).toHaveLength(3);
      changed(t, 'a1', 'a2', 'b3');
      changed(t, 'a1', 'b2', 'b3');
      t.settle('P2');
      for (const answer of late) t.wire.push(answer);
      t.deliver('*→P2', kind);
      finish(t);
      expect(first.settlement).toEqual(done(6));
      const next = t.ask('P2', (state) => (state as number) + 1, undefined, 60_000);
      finish(t);
      expect(next.settlement).toEqual(done(7));
      const read = t.read('P3');
      t.finish('P3');
      expect(read.settlement).toEqual(done(7));
    });
  });
});
