import type { Lesson } from './lesson.js';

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
      asks: 'Whose ballot will be rejected? Select that node.',
      answers: { node: 'a' },
      when: { a: { leading: 'stands', ballot: '1.a' }, c: { leading: 'stands', ballot: '1.c' } },
    },
    {
      text: 'Node a’s. The other nodes have promised 1.c, so they reject 1.a with a “nack”. Node a will retry with ballot 2.a. Meanwhile node c pauses briefly, as it might for garbage collection.',
      asks: 'How does ballot 2.a affect node c?',
      answers: ['it preempts c', 'not at all'],
      when: { a: { leading: 'follows', ballot: '' } },
    },
    {
      text: 'It preempts c in the same way: ballot 1.c is now rejected, and node c will retry with 3.c. This time node a pauses.',
      asks: 'Could this continue forever?',
      answers: ['yes', 'no'],
      when: { c: { leading: 'follows', ballot: '' } },
    },
    {
      text: 'Yes, in theory: ballot 2.a has now been rejected too. This is a livelock. To end it, each proposer waits for a random time before it retries, and waits longer after each failure.',
      asks: 'Which proposer succeeds now? Select that node.',
      answers: { node: 'c' },
      when: { a: { leading: 'follows', ballot: '' }, c: { leading: 'stands', ballot: '3.c' } },
    },
    {
      text: 'Node c. It collects its votes at 3.c while node a is still backing off. Coffee is chosen, and a’s client gets that result too.',
      when: { a: { leading: 'follows', cells: [{ at: 'value', isExecuted: true }] } },
    },
  ],
  safe: 'Competing proposers can only delay each other. A majority has promised 3.c and no longer votes at 2.a, so tea cannot also be chosen.',
};
