import { type Address, type Effect, Effects, type NextStatePart, type StatePart, StateTransfers } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';

/** 20 parts. */
const SNAPSHOT = Array.from({ length: 20 }, () => new Uint8Array(48 * 1024));

/**
 * Simulates a donor whose receivers request each next chunk immediately, and ask for a snapshot every 10 chunks. Returns the receivers
 * that have a whole snapshot after this many rounds. The `silent` receivers never reply.
 */
const helped = (nodes: readonly string[], rounds: number, silent: readonly string[] = []): readonly string[] => {
  const book = new AddressBook(nodes);
  const whole = new Set<string>();
  let sent: { readonly to: Address; readonly part: StatePart }[] = [];
  let name = 0;
  const sender = new StateTransfers(
    { now: () => 0, random: { uint32: () => ++name } },
    new Effects((effect: Effect) => {
      if (effect.effect === 'send') sent.push({ to: effect.to, part: effect.message as StatePart });
    }),
    300,
  );
  for (let round = 0; round < rounds; round++) {
    for (const node of nodes) if (!whole.has(node)) sender.sendSnapshot(book.of(node, 'g', 'learner'), () => SNAPSHOT);
    for (let i = 0; i < 10; i++) {
      const arriving = sent.filter(({ to }) => !silent.includes(to.node));
      sent = [];
      for (const { to, part } of arriving) {
        if (part.ends === 'snapshot') whole.add(to.node);
        const next: NextStatePart = { kind: 'nextPart', snapshot: part.snapshot, part: part.part + 1 };
        sender.sendNextPart(next, to);
      }
    }
  }
  return [...whole].sort();
};

test('three nodes all receive a snapshot from a donor that serves two at a time', () => {
  expect(helped(['a', 'b', 'c'], 10)).toEqual(['a', 'b', 'c']);
});

test('two receivers that fall silent after the first chunk do not block a third', () => {
  expect(helped(['a', 'b', 'c'], 10, ['a', 'b'])).toEqual(['c']);
});
