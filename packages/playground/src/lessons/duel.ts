import type { Lesson, NodePattern } from './lesson.js';

const allPromised = (ballot: string) => ({ a: { promised: { ballot } }, b: { promised: { ballot } }, c: { promised: { ballot } } });
const KNOWS_COFFEE: NodePattern = { cells: [{ at: 'value', vote: { ballot: '3.c' }, chosen: 'coffee' }] };

/** Lesson: dueling proposers, and how randomized backoff ends the duel. */
export const duel: Lesson = {
  id: 'duel',
  title: 'Duelling proposers',
  scene: {
    protocol: 'synod',
    nodes: 3,
    seed: 5,
    acts: [
      { at: 500, do: 'propose', node: 'a', text: 'tea' },
      { at: 518, do: 'propose', node: 'c', text: 'coffee' },
      { at: 558, do: 'pause', node: 'c', ms: 95 },
      { at: 612, do: 'pause', node: 'a', ms: 120 },
    ],
  },
  from: 520,
  captions: [
    {
      text: 'Two clients propose different values at the same time. Node a starts ballot 1.a, and node c starts the higher ballot 1.c.',
      asks: 'Whose ballot will be rejected first? Select that node.',
      answers: { node: 'a' },
      when: { a: { leading: 'stands', ballot: '1.a' }, c: { leading: 'stands', ballot: '1.c' } },
    },
    {
      text: 'Node a’s. All nodes have now promised 1.c, so b rejects 1.a with a “nack”. Node a will retry with ballot 2.a. Meanwhile node c is suspended briefly, as it might be for garbage collection.',
      asks: 'How does ballot 2.a affect node c?',
      answers: ['it preempts c', 'not at all'],
      when: { ...allPromised('1.c'), c: { state: 'paused', promised: { ballot: '1.c' } } },
      sent: { from: 'b', kind: 'nack' },
    },
    {
      text: 'It preempts c in the same way: all nodes have promised 2.a, so b rejects 1.c. Node c will retry with 3.c. This time node a is suspended.',
      asks: 'Could this continue forever?',
      answers: ['yes', 'no'],
      when: { ...allPromised('2.a'), a: { state: 'paused', promised: { ballot: '2.a' } } },
      sent: { from: 'b', kind: 'nack' },
    },
    {
      text: 'Yes, in theory: a majority has promised 3.c, so 2.a fails too. This is a livelock. To end it, each proposer waits for a random time before it retries, and waits longer after each failure.',
      asks: 'Which proposer succeeds now? Select that node.',
      answers: { node: 'c' },
      when: { ...allPromised('3.c'), c: { leading: 'stands', promised: { ballot: '3.c' } } },
    },
    {
      text: 'Node c. It collected its votes at 3.c before node a retried. Coffee is chosen, and both clients have received that result.',
      when: { a: KNOWS_COFFEE, b: KNOWS_COFFEE, c: KNOWS_COFFEE },
      replied: 'c',
    },
  ],
  safe: 'Competing proposers can only delay each other. A majority has promised 3.c and no longer votes at 2.a, so tea cannot also be chosen.',
};
