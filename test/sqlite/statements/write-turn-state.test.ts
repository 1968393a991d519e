import { explore, rulesOf, without } from '@synod/core/specification';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  advanceTurn,
  type EntryHeader,
  INITIAL_TURN,
  LEASE_MS,
  type WriteTurnState,
} from '../../../packages/sqlite/dist/statements/write-turn-state.js';
import { FIRST_SEED } from '../../support/tier.js';
import { turnSpecification, turnWorld } from '../turn-specification.js';

const world = turnWorld(['x', 'y', 'z']);

test('transactions are serializable in every state of the write turn specification', () => {
  expect(explore(turnSpecification, world)).toEqual({ states: expect.any(Number), exhaustive: true, dangers: [] });
});

test.each(rulesOf(turnSpecification).filter(([action]) => action !== 'run'))('the rule "%s: %s" is necessary', (action, rule) => {
  expect(explore(without(turnSpecification, action, rule), world).violation).toBeDefined();
});

const send = (state: WriteTurnState, writer: string, time: number, given: Partial<EntryHeader> = {}) =>
  advanceTurn(
    state,
    { writer, seq: 0, base: null, next: 'keep', leaseMs: LEASE_MS, ...given },
    { base: state.writes, time, hasWrites: true },
  );

test('no sequence of entries gets an outdated one accepted, or leaves a node waiting for a free turn', async () => {
  const entry = fc.record({
    writer: fc.constantFrom('a 1', 'a 2', 'b 1', 'c 1'),
    lag: fc.constantFrom(null, 0, 0, 1),
    next: fc.constantFrom('keep', 'requeue', 'release'),
    pauseMs: fc.constantFrom(0, 600),
  });
  await fc.assert(
    fc.property(fc.array(entry, { maxLength: 30, size: 'max' }), (entries) => {
      let [state, time] = [INITIAL_TURN, 0];
      for (const { writer, lag, next, pauseMs } of entries) {
        time += pauseMs;
        const after = send(state, writer, time, { base: lag === null ? null : state.writes - lag, next });
        if (after.isAccepted) expect(lag).toBe(0);
        expect(after.state.writes).toBe(state.writes + Number(after.isAccepted));
        ({ state } = after);
        if (state.holder === null) expect(state.queue).toEqual([]);
        expect(new Set([state.holder, ...state.queue]).size).toBe(state.queue.length + 1);
      }
    }),
    { seed: FIRST_SEED },
  );
});

test('nodes get the turn in order, and a silent holder loses it when its lease ends', () => {
  let { state } = send(INITIAL_TURN, 'a 1', 0, { leaseMs: 3000 });
  for (const writer of ['b 1', 'c 1']) ({ state } = send(state, writer, 10));
  expect(send(state, 'c 1', 2999).state).toMatchObject({ holder: 'a 1', queue: ['b 1', 'c 1'] });
  expect(send(state, 'c 1', 3000).state).toMatchObject({ holder: 'b 1', queue: ['c 1'] });
  expect(send(state, 'a 1', 20, { base: 0, next: 'requeue' }).state).toMatchObject({ holder: 'b 1', queue: ['c 1', 'a 1'] });
  // The holder has restarted.
  expect(send(state, 'a 2', 20).state).toMatchObject({ holder: 'b 1', queue: ['c 1', 'a 2'] });
});
