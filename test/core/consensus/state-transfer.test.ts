import { type Address, AddressBook, type Effect, Effects, type NextStatePart, type StatePart, StateSender } from '@synod/core/consensus';
import { expect, test } from 'vitest';

/** 20 parts. */
const SNAPSHOT = Array.from({ length: 20 }, () => new Uint8Array(48 * 1024));

/**
 * A node that helps others, of which each asks for the next part as soon as it has one, and says every 10 parts that it needs help. Returns who
 * has a whole snapshot after so many of these rounds. `silent`: those of the others that never answer.
 */
const helped = (nodes: readonly string[], rounds: number, silent: readonly string[] = []): readonly string[] => {
  const book = new AddressBook(nodes);
  const whole = new Set<string>();
  let said: { readonly to: Address; readonly part: StatePart }[] = [];
  const sender = new StateSender(
    new Effects((effect: Effect) => {
      if (effect.effect === 'send') said.push({ to: effect.to, part: effect.message as StatePart });
    }),
  );
  let name = 0;
  for (let round = 0; round < rounds; round++) {
    for (const node of nodes)
      if (!whole.has(node)) sender.sendSnapshot(book.of(node, 'g', 'learner'), () => ({ name: ++name, pieces: SNAPSHOT }));
    for (let i = 0; i < 10; i++) {
      const arriving = said.filter(({ to }) => !silent.includes(to.node));
      said = [];
      for (const { to, part } of arriving) {
        if (part.ends === 'snapshot') whole.add(to.node);
        const next: NextStatePart = { kind: 'nextPart', snapshot: part.snapshot, part: part.part + 1 };
        sender.next(next, to);
      }
    }
  }
  return [...whole].sort();
};

test('three nodes that need the state of one get it, though it is sent to two at a time', () => {
  expect(helped(['a', 'b', 'c'], 10)).toEqual(['a', 'b', 'c']);
});

test('two that were given the first part and went away do not keep a third from the state', () => {
  expect(helped(['a', 'b', 'c'], 10, ['a', 'b'])).toEqual(['c']);
});
