import type { Operation } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { endsWithItsNode } from '../simulator/src/explore/ends-with-its-node.js';

/** `a` finally executes `x`, whose caller at `c` never got a reply. `readAt` is the time at which a client reads an empty list. */
const violationsOf = (readAt: number, held: readonly string[] = []): readonly string[] => {
  const violations: string[] = [];
  const at = { now: 0 };
  const observer = endsWithItsNode(
    () => at.now,
    (node) => held.includes(node),
  ).watch((violation) => violations.push(violation));
  const operation = (id: string, node: string, op: string): Operation => ({
    id,
    client: id,
    node,
    op,
    invokedAt: at.now,
    outcome: 'pending',
  });
  const change = { ...operation('x', 'c', 'append'), arg: 'x' };
  observer.invoked?.(change);
  at.now = 100;
  observer.crashed?.('c', 'kill');
  observer.answered?.({ ...change, outcome: 'unknown' });
  at.now = readAt;
  const read = operation('r1', 'a', 'length');
  observer.invoked?.(read);
  observer.answered?.({ ...read, outcome: 'done', result: 0 });
  observer.applied?.({ node: 'a', incarnation: 1, slot: 0, time: 0, op: 'x', position: 0, digest: 0 });
  observer.converged?.();
  return violations;
};

test('a command must not take effect after its node has stopped and a later read has missed it', () => {
  expect(violationsOf(5000)).toEqual(['x is at 0 in the list of a, though r1 read 0 commands after the node of x had ended']);
});

test('a command may still take effect while a message from its node is in flight', () => {
  expect(violationsOf(200)).toEqual([]);
  expect(violationsOf(5000, ['c'])).toEqual([]);
});
