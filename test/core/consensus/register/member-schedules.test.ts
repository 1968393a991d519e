import { describe, expect, test } from 'vitest';
import type { Accept } from '../../../../packages/core/src/consensus/register/messages.js';
import { ScriptedRegisters } from './scripted-registers.js';

// Schedules that lose a key, or restore a deleted one, if a rule of `consensus/RULES.md` §3.6 is broken.

const set = (value: number) => () => value;
const done = (value: unknown) => ({ status: 'done', value: expect.objectContaining({ value }) });

/** Runs the key migration while only these acceptors reply. Returns what it is still waiting for, if anything. */
const migrate = (t: ScriptedRegisters, proposer: string, ...acceptors: string[]): string | undefined => {
  for (let times = 0; times < 10 && t.requestMigration(proposer) !== undefined; times++) {
    t.deliverAll(proposer, ...acceptors);
    t.now += 250;
    t.fire(proposer, 'look');
  }
  return t.requestMigration(proposer);
};

describe('when the acceptors of registers change', () => {
  test('keys are migrated, and the old acceptors are then no longer needed', () => {
    const t = new ScriptedRegisters();
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('b1', 'b2', 'b3');
    expect(migrate(t, 'P1')).toBeUndefined();
    t.settle();
    t.deliverAll('P2');
    const read = t.read('P2');
    t.finish('P2', 'b1', 'b2');
    expect(read.settlement).toEqual(done(5));
  });

  test('migration completes only after a quorum of old acceptors has listed its keys and every key is rewritten', () => {
    const t = new ScriptedRegisters();
    t.ask('P1', set(5));
    t.finish('P1', 'a1', 'a2');
    t.change('b1', 'b2', 'b3');
    t.requestMigration('P1');
    t.deliver('P1→*', 'survey').deliver('*→P1', 'surveyed');
    // a3 does not have the key.
    t.deliver('P1→a3', 'list').deliver('a3→P1', 'listed');
    expect(t.requestMigration('P1')).toBe('0 of 0 keys are migrated');
    t.deliver('P1→a1', 'list').deliver('a1→P1', 'listed');
    for (const kind of ['survey', 'surveyed', 'prepare', 'promise'] as const) t.deliver('*→*', kind);
    // Phase 1 has found the state, but no new acceptor has voted for it.
    expect(t.wire.take('P1→*', ['accept'])).not.toEqual([]);
    expect(t.requestMigration('P1')).toBe('0 of 1 keys are migrated');
    expect(migrate(t, 'P1')).toBeUndefined();
  });

  test('phase 1 needs a quorum of the old acceptors until the migration is complete', () => {
    const t = new ScriptedRegisters();
    t.ask('P1', set(5));
    t.finish('P1', 'a1', 'a2');
    t.change('a3', 'b2', 'b3');
    // The joint term has started, and no key is migrated yet.
    t.requestMigration('P1');
    t.deliver('P1→*', 'survey').deliver('*→P1', 'surveyed').deliver('P1→a2,a3', 'list').lose('*→*');
    const read = t.read('P2');
    t.finish('P2', 'a3', 'b2', 'b3');
    expect(read.settlement).toBeUndefined();
    t.now += 250;
    for (let tries = 0; tries < 5; tries++) t.fire('P2', 'look').finish('P2');
    expect(read.settlement).toEqual(done(5));
  });

  test('an acceptor that has listed its keys no longer votes in earlier terms', () => {
    const t = new ScriptedRegisters();
    t.ask('P1', set(5));
    t.finish('P1');
    // P2 completes phase 1, and its proposal is delayed.
    const late = t.ask('P2', set(6));
    t.deliver('P2→*', 'prepare').deliver('*→P2', 'promise');
    const accepts = t.wire.take('P2→*', ['accept']);
    t.change('b1', 'b2', 'b3');
    expect(migrate(t, 'P1')).toBeUndefined();
    for (const accept of accepts) t.wire.push(accept);
    t.deliver('P2→*', 'accept').deliver('*→P2', 'accepted');
    expect(late.settlement).toBeUndefined();
    t.settle();
    const read = t.read('P3');
    for (let tries = 0; tries < 5; tries++) t.fire('P3', 'look').finish('P3', 'b1', 'b2', 'b3');
    expect(read.settlement).toEqual(done(5));
  });

  test('a removed proposer settles all its calls: proposed ones as unknown, the others as refused', () => {
    const t = new ScriptedRegisters();
    const proposed = t.ask('P1', set(5));
    t.deliver('P1→*', 'prepare').deliver('*→P1', 'promise').lose('P1→*');
    const waiting = t.ask('P1', set(6));
    t.leave('P1');
    expect(proposed.settlement).toMatchObject({ status: 'unknown', reason: 'P1 is no longer a member' });
    expect(waiting.settlement).toMatchObject({ status: 'refused', reason: 'P1 is no longer a member' });
    expect(t.read('P1').settlement).toMatchObject({ status: 'refused' });
  });

  test('a deleted key does not reappear when a former acceptor rejoins', () => {
    const t = new ScriptedRegisters();
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('a1', 'a2', 'b3');
    expect(migrate(t, 'P1')).toBeUndefined();
    t.settle('P1', 'P2', 'P3', 'a1', 'a2', 'b3');
    for (const proposer of ['P1', 'P2', 'P3']) t.deliverAll(proposer, 'a1', 'a2', 'b3');
    t.delete('P1');
    t.deliver('P1→*', 'prepare').deliver('*→P1', 'promise');
    const accepts = t.wire.take('P1→*', ['accept']);
    const [ballot] = accepts.map(({ message }) => (message as Accept).ballot);
    for (const accept of accepts) t.wire.push(accept);
    t.finish('P1');
    for (const node of ['a1', 'a2', 'b3']) t.send(node, { kind: 'erase', key: 'k', ballot, ages: [] }, 'P1');
    expect(['a1', 'a2', 'b3', 'a3'].map((node) => t.gauges(node).keys)).toEqual([0, 0, 0, 1]);
    // a3 still has the state from the first term.
    t.change('a1', 'a2', 'a3');
    const read = t.read('P2');
    t.finish('P2');
    expect(migrate(t, 'P1')).toBeUndefined();
    t.settle();
    const again = t.read('P3');
    for (let tries = 0; tries < 5; tries++) t.fire('P3', 'look').finish('P3');
    expect([read.settlement, again.settlement]).toEqual([done(undefined), done(undefined)]);
  });

  /** Moves these proposers to the joint term, before any acceptor has listed its keys. */
  const enterJointTerm = (t: ScriptedRegisters, ...proposers: string[]): void => {
    for (const proposer of proposers) {
      t.requestMigration(proposer);
      for (let times = 0; times < 2; times++) t.deliver(`${proposer}→*`, 'survey').deliver(`*→${proposer}`, 'surveyed');
      t.lose(`${proposer}→*`, 'list');
    }
  };

  test('a ballot that was cached under the old membership is not used under the new one', () => {
    const t = new ScriptedRegisters({ cachedKeys: 8 });
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('a1');
    enterJointTerm(t, 'P1');
    const late = t.ask('P1', set(6));
    // a1 is a quorum of the new membership, but not of the old one, which P2 still uses.
    t.finish('P1', 'a1');
    const read = t.read('P2');
    t.finish('P2', 'a2', 'a3');
    expect([late.settlement, read.settlement]).toEqual([undefined, done(5)]);
  });

  test('a change that started under the old membership completes after the old acceptors stop', () => {
    const t = new ScriptedRegisters();
    const late = t.ask('P1', set(5), undefined, 60_000);
    t.lose('P1→*');
    t.change('b1', 'b2', 'b3');
    expect(migrate(t, 'P2')).toBeUndefined();
    t.settle();
    for (let tries = 0; tries < 5; tries++) {
      t.now += 250;
      t.fire('P1', 'look').finish('P1', 'b1', 'b2', 'b3');
    }
    expect(late.settlement).toEqual(done(5));
  });

  test('no key is erased during the migration, because phase 1 would find its old state', () => {
    const t = new ScriptedRegisters();
    t.ask('P1', set(5));
    t.finish('P1');
    t.change('b1', 'b2', 'b3');
    enterJointTerm(t, 'P1');
    t.remove('P1');
    for (let times = 0; times < 5; times++) {
      t.finish('P1').now += 250;
      t.fire('P1', 'deletion');
    }
    const read = t.read('P1');
    t.finish('P1');
    expect(read.settlement).toEqual(done(undefined));
  });

  describe('twice, and a proposer learns of both changes at once', () => {
    /** Completes a membership change without notifying P2. */
    const changed = (t: ScriptedRegisters, ...acceptors: string[]): void => {
      t.uninformed.add('P2');
      t.change(...acceptors);
      expect(migrate(t, 'P1', 'a1', 'a2', 'a3', 'b2', 'b3')).toBeUndefined();
      t.settle().lose('*→P2').lose('P2→*');
    };
    const finish = (t: ScriptedRegisters): void => {
      for (let tries = 0; tries < 10; tries++) {
        t.now += 350;
        t.fire('P2', 'look').finish('P2');
      }
    };

    test.each([
      ['promise', 0],
      ['accepted', 0],
      ['accepted', 8],
    ])('it continues after a late %s message from the first members, with a cache of %i keys', (kind, cachedKeys) => {
      const t = new ScriptedRegisters({ cachedKeys });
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
