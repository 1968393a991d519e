import { msgpack, replicated, state, stateMachine } from '@synod/core';
import { simulateUpgrade, type UpgradeSimulationOptions } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { describe, expect, test } from 'vitest';
import { byTier, FIRST_SEED } from '../../support/tier.js';

const storage: UpgradeSimulationOptions['storage'] = ({ disk }) => logStorage({ disk, segmentBytes: 65_536 });

const add = (value: { total: number }, by: number): number => (value.total += by);
const old = replicated({ initial: { total: 0 }, commands: { add } });
const twice = (value: { total: number }, by: number): number => add(value, 2 * by);

const stateCodec = msgpack<{ total: number }>();
const read = ({ total }: { readonly total: number }, _: 'total'): number => total;
/** Every replica runs the commands of a state with its own codec. */
const replayed = (apply: typeof add) => state({ initial: { total: 0 }, stateCodec, apply, read });

const SETTING: UpgradeSimulationOptions = { storage, command: (random) => ['add', random.between(1, 9)], runs: 3, duration: 3000 };

describe('simulateUpgrade', () => {
  test('passes a changed rule and a new command that are guarded by a version', async () => {
    const now = replicated({
      version: 2,
      before: old,
      migrate: (value) => value,
      commands: { add: twice, take: (value, by: number) => add(value, -by) },
    });
    const command: UpgradeSimulationOptions['command'] = (random) => [random.pick(['add', 'take']), random.between(1, 9)];
    const runs = byTier(5, 20);
    expect(await simulateUpgrade(old, now, { ...SETTING, command, seed: FIRST_SEED, runs })).toEqual({
      verdict: 'passed',
      seed: FIRST_SEED + runs - 1,
    });
  });

  test('passes a new version of a value whose commands store and change objects', async () => {
    type Orders = { orders: { amount: number }[] };
    const order = ({ orders }: Orders, amount: number): number => {
      for (const earlier of orders.slice(-2)) earlier.amount++;
      return orders.push({ amount });
    };
    const first = replicated({ initial: { orders: [] } as Orders, commands: { add: order } });
    const second = first.next({ commands: { add: (value, amount: number) => order(value, 2 * amount) } });
    expect(await simulateUpgrade(first, second, SETTING)).toEqual({ verdict: 'passed', seed: 3 });
  });

  test('passes an edited command of a value, which only one replica runs', async () => {
    const now = replicated({ initial: { total: 0 }, commands: { add: twice } });
    expect(await simulateUpgrade(old, now, SETTING)).toEqual({ verdict: 'passed', seed: 3 });
  });

  test('detects a change without a new version, and reports the command and both results', async () => {
    const command: UpgradeSimulationOptions['command'] = (random) => random.between(1, 9);
    expect(await simulateUpgrade(replayed(add), replayed(twice), { ...SETTING, command })).toMatchObject({
      verdict: 'violated',
      invariant: 'SameAnswers',
      what: expect.stringMatching(/slot \d+: \w, with the (old|new) program, answers \d with \d+, and \w, with the (old|new) program,/),
      seed: expect.any(Number),
    });
  });

  test('detects incomplete snapshots if the same state machine is given as old and new program', async () => {
    const forgetful = stateMachine(() => {
      let [total, last] = [0, 0];
      return {
        apply: (by: number) => {
          total += by - last;
          last = by;
          return total;
        },
        query: () => total,
        snapshot: () => [new Uint8Array(new Float64Array([total]).buffer)],
        restore: ([piece]: Iterable<Uint8Array>) => {
          [total, last] = [new Float64Array((piece as Uint8Array).slice().buffer)[0] as number, 0];
        },
      };
    });
    const command: UpgradeSimulationOptions['command'] = (random) => random.between(1, 9);
    // Too short for a random restart to occur.
    expect(await simulateUpgrade(forgetful, forgetful, { ...SETTING, command, duration: 200, runs: 1 })).toMatchObject({
      invariant: 'SameAnswers',
    });
  });

  test('detects a migration that throws', async () => {
    const migrate = (value: { total: number }): { total: number } => {
      if (value.total > 20) throw new Error('too much');
      return value;
    };
    const now = replicated({ version: 2, before: old, migrate, commands: { add } });
    expect(await simulateUpgrade(old, now, SETTING)).toMatchObject({
      // Either the trial run before the switch or the switch itself detects it.
      what: expect.stringMatching(/"migrate" thr(ows|ew) at .*: Error: too much/),
      seed: 1,
    });
  });

  test('detects a changed old rule in a program defined with `state`', async () => {
    const now = state({ version: 2, before: replayed(twice), migrate: (value) => value, stateCodec, apply: twice, read });
    const command: UpgradeSimulationOptions['command'] = (random) => random.between(1, 9);
    expect(await simulateUpgrade(replayed(add), now, { ...SETTING, command })).toMatchObject({ invariant: 'SameAnswers' });
  });
});
