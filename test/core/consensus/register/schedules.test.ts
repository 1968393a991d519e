import { reject } from '@synod/core';
import { describe, expect, test } from 'vitest';
import type { Promised } from '../../../../packages/core/src/consensus/register/messages.js';
import { type CallResult, ScriptedRegisters } from './scripted-registers.js';

const set = (value: number) => () => value;
const increment = (state: number | undefined): number => (state ?? 0) + 1;
const operationOf = ({ settlement }: CallResult) => (settlement?.status === 'unknown' ? settlement.operation : undefined);
const done = (value: unknown) => ({ status: 'done', value: expect.objectContaining({ value }) });

describe('S3.1: a rejection', () => {
  /** 0 is chosen, and only a1 has voted for 1. */
  const prepared = (): ScriptedRegisters => {
    const script = new ScriptedRegisters();
    script.ask('P1', set(0));
    script.deliverAll('P1');
    script.ask('P1', set(1));
    script.deliverAll('P1', 'a1').deliver('P1→a2', 'prepare').deliver('a2→P1').deliver('P1→a1', 'accept').lose('*→*');
    return script;
  };
  const fromZero = (state: number | undefined) => (state === 0 ? 5 : reject(`${state} is there`));

  test('is reported only after the rejected state is chosen, so no later read returns an older state', () => {
    const script = prepared();
    script.startProposer('P2');
    const compared = script.ask('P2', fromZero);
    script.deliver('P2→a1,a2', 'prepare').deliver('a1,a2→P2', 'promise');
    expect(compared.settlement).toBeUndefined();
    script.deliver('P2→a1,a2', 'accept');
    expect(compared.settlement).toBeUndefined();
    script.deliver('a1,a2→P2', 'accepted');
    expect(compared.settlement).toEqual({ status: 'rejected', reason: '1 is there' });
    script.lose('*→*');
    const read = script.read('P3');
    script.finish('P3', 'a2', 'a3');
    expect(read.settlement).toEqual(done(1));
  });

  test('is not reported if the write-back reaches no quorum, because the rejected state may be lost', () => {
    const script = prepared();
    script.startProposer('P2');
    const compared = script.ask('P2', fromZero);
    script.deliver('P2→a1,a2', 'prepare').deliver('a1,a2→P2', 'promise').lose('P2→*');
    const read = script.read('P3');
    script.finish('P3', 'a2', 'a3');
    expect(read.settlement).toEqual(done(0));
    expect(compared.settlement).toBeUndefined();
    // The proposer retries, finds 0, and applies the change.
    script.now = 300;
    script.fire('P2', 'look').finish('P2');
    expect(compared.settlement).toEqual(done(5));
  });
});

describe('S3.2: an interrupted increment', () => {
  const halfDone = (script: ScriptedRegisters, result: () => CallResult): CallResult => {
    const asked = result();
    script.deliver('P1→a1,a2', 'prepare').deliver('a1,a2→P1', 'promise').deliver('P1→a1', 'accept').lose('*→*');
    return asked;
  };
  const total = (script: ScriptedRegisters): unknown => {
    const read = script.read('P3');
    script.finish('P3');
    return read.settlement?.status === 'done' ? (read.settlement.value as { value: unknown }).value : undefined;
  };

  test('takes effect once if its proposer retries and finds the first attempt', () => {
    const script = new ScriptedRegisters();
    const asked = halfDone(script, () => script.ask('P1', increment));
    // Another proposer finds the vote, and gets it chosen.
    script.read('P2');
    script.finish('P2', 'a1', 'a2').lose('*→*');
    script.now = 300;
    script.fire('P1', 'look').finish('P1');
    expect(asked.settlement).toEqual(done(1));
    expect(total(script)).toBe(1);
  });

  test('takes effect once if its proposer retries and the first attempt is lost', () => {
    const script = new ScriptedRegisters();
    const asked = halfDone(script, () => script.ask('P1', increment));
    script.read('P2');
    script.finish('P2', 'a2', 'a3').lose('*→*');
    script.now = 300;
    script.fire('P1', 'look').finish('P1');
    expect(asked.settlement).toEqual(done(1));
    expect(total(script)).toBe(1);
  });

  test('takes effect once if its caller retries after an unknown outcome, despite other changes in between', () => {
    const script = new ScriptedRegisters();
    const asked = halfDone(script, () => script.ask('P1', increment));
    for (let i = 0; i < 20; i++) {
      script.ask('P2', increment);
      script.finish('P2', 'a1', 'a2').lose('*→*');
    }
    script.now = 5000;
    script.fire('P1', 'look').lose('*→*');
    expect(asked.settlement).toMatchObject({ status: 'unknown' });
    const again = script.ask('P1', increment, operationOf(asked));
    script.finish('P1');
    // The increment was the first of all, and the retry returns its original result.
    expect(again.settlement).toEqual(done(1));
    expect(total(script)).toBe(21);
  });

  test('takes effect twice if its caller submits it as a new call', () => {
    const script = new ScriptedRegisters();
    halfDone(script, () => script.ask('P1', increment));
    script.read('P2');
    script.finish('P2', 'a1', 'a2').lose('*→*');
    script.now = 5000;
    script.fire('P1', 'look').lose('*→*');
    script.ask('P1', increment);
    script.finish('P1');
    expect(total(script)).toBe(2);
  });

  test('stays unknown if later changes from the same proposer may have displaced its record', () => {
    const script = new ScriptedRegisters();
    const asked = halfDone(script, () => script.ask('P1', increment));
    script.now = 5000;
    script.fire('P1', 'look').lose('*→*');
    for (let i = 0; i < 4; i++) {
      script.ask('P1', increment);
      script.finish('P1');
    }
    const again = script.ask('P1', increment, operationOf(asked));
    script.finish('P1');
    expect(again.settlement).toMatchObject({ status: 'unknown' });
  });
});

describe('S3.4: a stale cache', () => {
  test('a one-round-trip change that meets a higher promise falls back to phase 1, and takes effect once', () => {
    const script = new ScriptedRegisters({ cachedKeys: 10 });
    script.ask('P1', increment);
    script.deliverAll('P1');
    expect(script.gauges('P1').cachedKeys).toBe(1);
    script.startProposer('P2');
    script.read('P2');
    script.deliver('P2→a2,a3', 'prepare').lose('*→*');
    const changed = script.ask('P1', increment);
    expect(script.wire.lines('P1→*')).toEqual(['P1→a1 accept', 'P1→a2 accept', 'P1→a3 accept']);
    script.deliver('P1→*');
    expect(script.wire.lines('*→P1').toSorted()).toEqual(['a1→P1 accepted', 'a2→P1 nack', 'a3→P1 nack']);
    script.deliver('*→P1');
    expect(script.gauges('P1').cachedKeys).toBe(0);
    // The change may still succeed: a third proposer finds the vote, and gets it chosen.
    expect(changed.settlement).toBeUndefined();
    const read = script.read('P3');
    script.finish('P3', 'a1', 'a2').lose('*→*');
    expect(read.settlement).toEqual(done(2));
    script.finish('P1');
    expect(changed.settlement).toEqual(done(2));
  });

  test('a change that expires after such a conflict has an unknown outcome, and is not refused', () => {
    const script = new ScriptedRegisters({ cachedKeys: 10 });
    script.ask('P1', increment);
    script.deliverAll('P1');
    script.startProposer('P2');
    script.read('P2');
    script.deliver('P2→a2,a3', 'prepare').lose('*→*');
    const changed = script.ask('P1', increment);
    script.deliver('P1→*').deliver('*→P1');
    script.now = 5000;
    script.fire('P1', 'look');
    expect(changed.settlement).toMatchObject({ status: 'unknown' });
  });

  test('a cached ballot is used for only one proposal', () => {
    const script = new ScriptedRegisters({ cachedKeys: 10 });
    script.ask('P1', increment);
    script.deliverAll('P1');
    const [first, second] = [script.ask('P1', increment), script.ask('P1', increment)];
    script.deliverAll('P1');
    expect([first.settlement, second.settlement]).toEqual([done(2), done(3)]);
  });

  test('a repeated vote does not promise the next ballot once a higher one is promised', () => {
    const script = new ScriptedRegisters({ cachedKeys: 10 });
    script.ask('P1', increment);
    script.deliver('P1→*').deliver('*→P1').deliver('P1→a1,a2', 'accept').lose('*→P1', 'accepted');
    script.startProposer('P2');
    script.read('P2');
    script.deliver('P2→a1,a2', 'prepare').lose('*→*');
    script.now = 300;
    script.fire('P1', 'look').deliver('P1→a1,a2', 'accept').deliver('a1,a2→P1');
    // The change is chosen, but acceptors that have promised a higher ballot since do not vouch for the next one.
    expect(script.gauges('P1').cachedKeys).toBe(0);
  });
});

test('a proposer does not propose at a ballot that already has a vote, as can happen after it lost its data', () => {
  const script = new ScriptedRegisters();
  script.ask('P1', set(1));
  script.deliver('P1→a1,a2', 'prepare');
  for (const { from, to, message } of script.wire.take('a1,a2→P1', ['promise']))
    script.wire.push({ from, to, message: { ...message, accepted: (message as Promised).ballot } as Promised });
  script.deliver('a1,a2→P1', 'promise');
  expect(script.wire.take('P1→*', ['accept'])).toEqual([]);
});
