import type { Lesson } from './lesson.js';

/** Lesson: dueling proposers, and how randomized backoff ends the duel. */
export const duel: Lesson = {
  id: 'duel',
  title: 'A duel, and how it ends',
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
      text: 'Two clients want different things at the same time. So a asks for promises at 1.a, and c at 1.c, which is higher.',
      asks: 'Who will be refused? Choose that node.',
      answers: { node: 'a' },
      when: { a: { leading: 'stands', ballot: '1.a' }, c: { leading: 'stands', ballot: '1.c' } },
    },
    {
      text: 'Node a: the others promise 1.c, and refuse 1.a. That is the “nack”. So a gives up, and soon comes back with 2.a. Meanwhile c stands still for a moment, as programs do.',
      asks: 'What does 2.a do to c?',
      answers: ['it stops c, too', 'nothing'],
      when: { a: { leading: 'follows', ballot: '' } },
    },
    {
      text: 'It stops c in the same way: now 1.c is refused. So c comes back, too, with 3.c. And a stands still just now.',
      asks: 'Could this go on for ever?',
      answers: ['yes', 'no'],
      when: { c: { leading: 'follows', ballot: '' } },
    },
    {
      text: 'It could: 2.a is refused in its turn. But each of them waits before it tries again, for a random time, and longer after each try.',
      asks: 'Who gets through now? Choose that node.',
      answers: { node: 'c' },
      when: { a: { leading: 'follows', ballot: '' }, c: { leading: 'stands', ballot: '3.c' } },
    },
    {
      text: 'Node c: it gets its votes at 3.c while a still waits. Coffee is chosen, and the client of a is told so.',
      when: { a: { leading: 'follows', cells: [{ at: 'value', isExecuted: true }] } },
    },
  ],
  safe: 'Two proposers can only delay each other. A majority has promised 3.c, and does not vote at 2.a any more. So tea cannot be chosen as well.',
};
