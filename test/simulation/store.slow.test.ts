import type { IncrementalRestore, LogPosition } from '@synod/core';
import { type KeyValueInvocation, type KeyValueResult, keyValueStore, type Run, simulate } from '@synod/core/simulation';
import { type Call, KeyValueMachine, type Reply, type Requests } from '@synod/redis-store';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../packages/core/src/simulation/linearizability/check.js';
import type { HistoryOperation } from '../../packages/core/src/simulation/linearizability/history-format.js';
import { historyOf } from '../../packages/core/src/simulation/operations-to-history.js';
import { severalKeys, singleKeys } from './store.js';

const count = (runs: readonly Run[], outcome: string): number =>
  runs.reduce((sum, { operations }) => sum + operations.filter((operation) => operation.outcome === outcome).length, 0);

const seeds = (most: number): number[] => Array.from({ length: most }, (_, seed) => seed);

const passes = (run: Run): Run => {
  expect([run.seed, run.verdict]).toEqual([run.seed, { verdict: 'passed' }]);
  return run;
};

test('multi-key commands are linearizable under faults', () => {
  const runs = seeds(4).map((seed) => passes(simulate(severalKeys(seed))));
  expect(count(runs, 'done')).toBeGreaterThan(200);
  expect(count(runs, 'unknown')).toBeGreaterThan(5);
});

test('single-key commands are linearizable under faults', () => {
  const runs = seeds(2).map((seed) => passes(simulate(singleKeys(seed))));
  expect(count(runs, 'done')).toBeGreaterThan(700);
  expect(count(runs, 'unknown')).toBeGreaterThan(5);
  for (const { operations } of runs) {
    const verdict = checkLinearizability(historyOf(operations) as HistoryOperation<KeyValueInvocation, KeyValueResult>[], keyValueStore());
    expect(verdict).toMatchObject({ linearizations: { length: 6 } });
  }
});

/** A store whose reads lag one command behind. */
class Lagging extends KeyValueMachine {
  readonly #past = new KeyValueMachine();
  #last: { readonly requests: Requests; readonly at: LogPosition } | undefined;

  override apply(requests: Requests, at: LogPosition): readonly Reply[] {
    if (this.#last !== undefined) this.#past.apply(this.#last.requests, this.#last.at);
    this.#last = { requests, at };
    return super.apply(requests, at);
  }

  override query(requests: Requests): readonly Reply[] {
    return this.#past.query(requests);
  }

  override restore(pieces: Iterable<Uint8Array>): void {
    const all = [...pieces];
    this.#past.restore(all);
    this.#last = undefined;
    super.restore(all);
  }

  override restoring(): IncrementalRestore {
    const pieces: Uint8Array[] = [];
    return { add: (piece) => pieces.push(piece), finish: () => this.restore(pieces) };
  }
}

/** Returns a store that executes other commands than the requested one, and returns the first reply. */
const executing = (instead: (asked: Call) => readonly Call[]) =>
  class extends KeyValueMachine {
    override apply(requests: Requests, at: LogPosition): readonly Reply[] {
      return requests.map((request) => super.apply('command' in request ? instead(request) : [request], at)[0]!);
    }
  };

/** Behaves as if retries were executed again. */
const Repeating = executing((asked) => (/INCR|APPEND/.test(asked.command.name) ? [asked, asked] : [asked]));

const Halving = executing(({ command, args }) => [
  { command, args: command.name === 'MSET' && args.length > 2 ? args.slice(0, -2) : args },
]);

describe('the linearizability check rejects', () => {
  test.each([
    ['a store that answers reads from the past', singleKeys, Lagging],
    ['a store that answers reads of several keys from the past', severalKeys, Lagging],
    ['a store that executes some commands twice', singleKeys, Repeating],
    ['a store that executes half of an MSET', severalKeys, Halving],
  ])('%s', (_, history, Broken) => {
    let verdict: Run['verdict'] | undefined;
    for (let seed = 0; seed < 10 && verdict?.verdict !== 'violated'; seed++) ({ verdict } = simulate(history(seed, () => new Broken())));
    expect(verdict).toMatchObject({
      verdict: 'violated',
      invariant: 'Linearizable',
      what: expect.stringContaining('the next operation would have to be one of'),
    });
  });
});
