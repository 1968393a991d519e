import type { LockCommand, QueueResult } from '@synod/coordination';
import { allFaults, processFaults, rough, simulate } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { LockTableV1 as LockTable } from '../../packages/coordination/src/legacy/lock-table-v1.js';
import { LockTableV2 } from '../../packages/coordination/src/legacy/lock-table-v2.js';
import { seeds } from '../support/tier.js';
import { type LockMachine, lockSubject } from './lock-history.js';

const SEEDS = seeds(4, 10);
/** Finding a planted bug may take more histories. */
const SEARCH_SEEDS = seeds(10);

describe('locks', () => {
  test.each(SEEDS)('have one holder at a time and increasing tokens, under every fault (seed %i)', (seed) => {
    const run = simulate({ seed, ...lockSubject(), duration: 4000, faults: allFaults, network: rough });
    expect(run.verdict).toEqual({ verdict: 'passed' });
    const granted = run.operations.filter(({ result }) => (result as { is?: string } | undefined)?.is === 'granted');
    expect(granted.length).toBeGreaterThan(5);
  });
});

describe('locks with wait queues', () => {
  test.each(SEEDS)('have one holder at a time and increasing tokens, under every fault (seed %i)', (seed) => {
    const run = simulate({
      seed,
      ...lockSubject(() => new LockTableV2() as LockMachine, true),
      duration: 4000,
      faults: allFaults,
      network: rough,
    });
    expect(run.verdict).toEqual({ verdict: 'passed' });
    const results = run.operations.map(({ result }) => result as QueueResult | undefined);
    expect(results.filter((result) => result?.is === 'waiting').length).toBeGreaterThan(5);
  });
});

/** Returns the violated invariant or the verdict of the first history that does not pass. */
const foundBy = (machine: () => LockMachine, hasQueues = false): string | undefined => {
  for (const seed of SEARCH_SEEDS) {
    const { verdict } = simulate({ seed, ...lockSubject(machine, hasQueues), duration: 4000, faults: processFaults });
    // A replica may notice that it has diverged, and stop before it grants anything.
    if (verdict.verdict === 'violated' && verdict.invariant === 'NoFailure') continue;
    if (verdict.verdict !== 'passed') return verdict.verdict === 'violated' ? verdict.invariant : verdict.verdict;
  }
  return undefined;
};

describe('the simulation finds the planted bug in', () => {
  test('a table that frees a lock before its lease ends', () => {
    class Early extends LockTable {
      override apply: LockMachine['apply'] = (command, at) => {
        this.advance(at.time + 100);
        return LockTable.prototype.apply.call(this, command, at);
      };
    }
    expect(foundBy(() => new Early())).toBe('OneHolder');
  });

  test('a wait queue that grants a lock before the lease ends', () => {
    class Early extends LockTableV2 {
      override apply: LockTableV2['apply'] = (command, at) => {
        this.advance(at.time + 100);
        return LockTableV2.prototype.apply.call(this, command, at);
      };
    }
    expect(foundBy(() => new Early() as LockMachine, true)).toBe('OneHolder');
  });

  test('a table that forgets which runs are done', () => {
    class Again extends LockTable {
      override apply: LockMachine['apply'] = (command, at) => {
        const { run, ...others } = command as LockCommand & { run?: number };
        return LockTable.prototype.apply.call(this, others as LockCommand, at);
      };
    }
    expect(foundBy(() => new Again())).toBe('OneHolder');
  });

  test('a table whose snapshot forgets which tokens were granted', () => {
    class Forgetful extends LockTable {
      override restore(): void {}
    }
    expect(foundBy(() => new Forgetful())).toBe('OneHolder');
  });
});
