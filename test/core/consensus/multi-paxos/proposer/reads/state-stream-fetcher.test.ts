import { describe, expect, test } from 'vitest';
import { StateCursor } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/cursors.js';
import type { StateRefused, StateRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { StateStreamFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/state-stream-fetcher.js';
import { addressOf } from '../../../fixtures.js';
import { proposer, RETRY_MS } from './fetcher-bench.js';

describe('a proposer reads a state', () => {
  const reads = (...learners: string[]) => {
    const { sent, given, ...rest } = proposer(...learners);
    const reader = new StateStreamFetcher(...given);
    const reading = new StateCursor(0);
    const ask = (fragment: number | undefined): void =>
      reader['synod:readStateFragment']({ kind: 'synod:readStateFragment', reading, fragment });
    ask(0);
    const [{ transfer }] = sent as unknown as [StateRequest];
    const comes = (node: string, fragment: number, cut: number, size = 1): void => {
      const rest = { next: 5, ends: false, last: false, bytes: new Uint8Array(size) };
      reader.snapshotFragment({ kind: 'snapshotFragment', transfer, cut, fragment, ...rest }, addressOf(node, 'learner'));
    };
    const refuses = (node: string, why: StateRefused['why']): void =>
      reader.stateRefused({ kind: 'stateRefused', transfer, why }, addressOf(node, 'learner'));
    return { reader, ask, comes, refuses, ...rest };
  };

  test('from one snapshot, ignoring duplicates and fragments of another learner or snapshot', () => {
    const { ask, comes, refuses, completed } = reads('A', 'B');
    comes('B', 0, 9);
    for (let time = 0; time < 2; time++) comes('A', 0, 7);
    refuses('A', 'gone');
    expect(completed()).toMatchObject([{ fragment: 0, cut: 7 }]);
    ask(1);
    comes('A', 0, 7);
    comes('B', 1, 7);
    refuses('B', 'gone');
    expect(completed()).toEqual([]);
    comes('A', 1, 8);
    expect(completed()).toEqual([{ node: 'A', why: 'gone' }]);
  });

  test('and allows for the transfer time of large fragments', () => {
    const { reader, ask, comes, asked, clock } = reads('A');
    comes('A', 0, 7, 250_000);
    ask(1);
    asked();
    const resends = [RETRY_MS + 300, 100].map((ms) => {
      clock.now += ms;
      reader.readTimer();
      return asked();
    });
    expect(resends).toEqual([[], ['A']]);
  });

  test('from another learner if one is busy or silent, but only before the first fragment', () => {
    const { reader, ask, comes, refuses, asked, completed, clock } = reads('A', 'B', 'C');
    refuses('A', 'busy');
    expect(asked()).toEqual(['A', 'B']);
    const waits = (ms: number) => {
      clock.now += ms;
      reader.readTimer();
      return asked();
    };
    expect([RETRY_MS - 1, 1, RETRY_MS, RETRY_MS].map(waits)).toEqual([[], ['B'], ['C'], ['C']]);
    comes('C', 0, 7);
    // The reader is busy with the fragment.
    expect(waits(RETRY_MS)).toEqual([]);
    ask(1);
    expect(Array.from({ length: 7 }, () => waits(RETRY_MS)).flat()).toEqual(Array(8).fill('C'));
    expect(completed()).toMatchObject([{ fragment: 0 }]);
    refuses('C', 'gone');
    expect([asked(), completed()]).toEqual([[], [{ node: 'C', why: 'gone' }]]);
  });

  test('and is refused if all learners are busy, or times out after 10 s without a reply', () => {
    const busy = reads('A', 'B');
    for (const node of ['A', 'B']) busy.refuses(node, 'busy');
    expect(busy.completed()).toEqual([{ node: 'B', why: 'busy' }]);
    const silent = reads('A');
    const waitsUntil = (now: number) => {
      silent.clock.now = now;
      silent.reader.readTimer();
      return silent.completed();
    };
    expect([9999, 10_000].map(waitsUntil)).toEqual([[], [{ node: 'A', why: 'silent' }]]);
  });

  test('and delivers nothing once its reader has left', () => {
    const { ask, comes, completed } = reads('A');
    for (let time = 0; time < 2; time++) ask(undefined);
    comes('A', 0, 7);
    expect(completed()).toEqual([]);
  });

  test('without postponing its retry timer on each request', () => {
    const { ask, timers } = reads('A');
    for (let time = 0; time < 3; time++) ask(0);
    expect(timers).toEqual(['read']);
  });
});
