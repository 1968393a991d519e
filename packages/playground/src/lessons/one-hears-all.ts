import type { Lesson } from './lesson.js';

/** Lesson: a partial network partition, in which only one node reaches all others. */
export const oneHearsAll: Lesson = {
  id: 'one-hears-all',
  title: 'Only one node hears everybody',
  scene: {
    protocol: 'multi-paxos',
    nodes: 3,
    seed: 9,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'tea' },
      { at: 1000, do: 'cut', from: 'a', to: 'c' },
      { at: 1000, do: 'cut', from: 'c', to: 'a' },
      { at: 1100, do: 'propose', node: 'a', text: 'milk' },
    ],
  },
  from: 1101,
  captions: [
    {
      text: 'The line between a and the leader c is cut, but b hears both. A client has asked a for milk, and what a sent to c is lost. To a it seems that c has failed.',
      asks: 'Should a take the lead?',
      answers: ['not yet', 'yes'],
      when: { a: { leading: 'follows' }, c: { leading: 'leads' } },
    },
    {
      text: 'Not yet: first it asks the others whether they hear a leader. Node b does, and says so. Without that question, a would take the lead from c, then c from a, and so on for ever.',
      asks: 'How does milk get to c, then? Choose the node.',
      answers: { node: 'b' },
      when: {},
      said: 'probed: a leader lives',
    },
    {
      text: 'By way of b. Now c has proposed it, and the votes of b and c are enough.',
      asks: 'How does the client of a hear of it?',
      answers: ['from b', 'from c'],
      when: { c: { leading: 'leads', cells: [{ at: '3', vote: { text: 'milk' } }] } },
    },
    {
      text: 'By way of b, too: it was told just now. Node a itself gets slot 3 once the line works again.',
      when: { b: { cells: [{ at: '3', isExecuted: true }] } },
      said: 'client at a: milk',
    },
  ],
  safe: 'Nothing was ever at risk: a new leader needs the promises of a majority, and hears from them what is chosen. The question to b only keeps the cluster working.',
};
