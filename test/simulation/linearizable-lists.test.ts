import type { Operation } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { linearizableLists } from '../simulator/src/linearizable-lists.js';
import { Lists } from '../simulator/src/lists.js';

/** Creates replicas of keyed lists, and records the requests and replies of clients. */
const watch = () => {
  const violations: string[] = [];
  const observer = linearizableLists.watch((violation) => violations.push(violation));
  const replica = (node: string): Lists => {
    observer.booted?.(node, 1);
    return new Lists({
      applied: ({ index: slot, time }, op, position, digest) =>
        observer.applied?.({ node, incarnation: 1, slot, time, op, position, digest }),
      restored: (ops, digest) => observer.restored?.({ node, incarnation: 1, ops, digest }),
    });
  };
  const operation = (id: string, op: string, key: string): Operation => ({
    id,
    client: 'c',
    node: 'a',
    op,
    key,
    invokedAt: 0,
    outcome: 'pending',
  });
  const ask = (id: string, op = 'append', key = 'x') => {
    const asked = operation(id, op, key);
    observer.invoked?.(asked);
    return {
      on: (...replicas: Lists[]) => replicas.map((one) => one.apply({ key, op: id }, { index: 0, time: 0 }))[0] as number,
      told: (result: number) => observer.answered?.({ ...asked, outcome: 'done', result }),
      refused: () => observer.answered?.({ ...asked, outcome: 'refused', reason: 'nobody there' }),
    };
  };
  return { violations, observer, replica, ask };
};

describe('the linearizability invariant for keyed lists', () => {
  test('holds for any order of commands on different keys, and any number of unknown outcomes', () => {
    const { violations, observer, replica, ask } = watch();
    const [a, b] = [replica('a'), replica('b')];
    const unknown = Array.from({ length: 1000 }, (_, i) => ask(`unknown-${i}`));
    const other = ask('other', 'append', 'y');
    other.told(other.on(a));
    for (const one of unknown.toReversed()) one.on(a, b);
    other.on(b);
    ask('read', 'length').told(1000);
    observer.converged?.();
    expect([...a.snapshot()]).toEqual([...b.snapshot()]);
    expect(violations).toEqual([]);
  });

  test('is violated if a read misses an earlier acknowledged write', () => {
    const { violations, replica, ask } = watch();
    const one = ask('one');
    one.told(one.on(replica('a')));
    ask('read', 'length').told(0);
    expect(violations).toEqual(['read came after one was answered, but stands before it (at 0, not above 1)']);
  });

  test('is violated if replicas or snapshots differ in the order of commands on one key', () => {
    const { violations, replica, ask } = watch();
    const [a, b, c] = [replica('a'), replica('b'), replica('c')];
    const [one, two] = [ask('one'), ask('two')];
    one.on(a);
    two.on(a, b);
    expect(violations).toEqual(['b has two at place 0 of x, where others have one']);
    c.restore(b.snapshot());
    expect(violations).toHaveLength(2);
  });

  test('is violated if a command is executed twice, or although it was refused', () => {
    const { violations, observer, replica, ask } = watch();
    const a = replica('a');
    const one = ask('one');
    one.on(a, a);
    one.refused();
    observer.converged?.();
    expect(violations).toEqual(['a executed one twice: at places 0 and 1 of x', 'one was refused (nobody there), and yet executed']);
  });
});
