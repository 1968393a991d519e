import type { Lesson } from './lesson.js';

/** Lesson: leaderless consensus in Egalitarian Paxos. */
export const noLeader: Lesson = {
  id: 'no-leader',
  title: 'Nobody leads: Egalitarian Paxos',
  scene: {
    protocol: 'epaxos',
    nodes: 3,
    seed: 2,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'milk' },
      { at: 800, do: 'propose', node: 'b', text: 'sugar' },
      { at: 1000, do: 'propose', node: 'b', text: 'n × 2' },
      { at: 1000, do: 'propose', node: 'a', text: 'n + 5' },
    ],
  },
  from: 800.1,
  captions: [
    {
      text: 'Here nobody leads, and there is no log: each node proposes the commands of its own clients. Milk is the first command of a, so it is a.1, and sugar is b.1.',
      asks: 'In which order are they executed?',
      answers: ['in any', 'a.1 first', 'b.1 first'],
      when: { a: { cells: [{ at: 'a.1', vote: { text: 'milk' } }] }, b: { cells: [{ at: 'b.1', vote: { text: 'sugar' } }] } },
    },
    {
      text: 'In any order: milk and sugar have nothing to do with each other, so neither waits for the other. Both are chosen after one round trip.',
      asks: 'Does the order ever matter?',
      answers: ['yes', 'no'],
      when: { a: { cells: [{ at: 'a.1', isExecuted: true }] }, b: { cells: [{ at: 'b.1', isExecuted: true }] } },
    },
    {
      text: 'Yes: a gets “n + 5”, and b “n × 2”. That makes 10 or 5. Each node says what it heard of first: c has b.2 after a.2, but b has a.2 after b.2.',
      asks: 'Which comes first?',
      answers: ['what two agree on', 'what b says'],
      when: { b: { cells: [{ at: 'a.2', note: 'after b.2' }] }, c: { cells: [{ at: 'b.2', note: 'after a.2' }] } },
    },
    {
      text: 'a.2: both a and c say so. They are a majority, so “n + 5” is chosen at once.',
      asks: 'What will n be?',
      answers: ['10', '5'],
      when: { a: { cells: [{ at: 'a.2', chosen: 'n + 5' }] } },
    },
    {
      text: '10, on all nodes: first + 5, then × 2. Nodes a and c told b that b.2 comes after a.2, and b needed another round to have that accepted.',
      when: {
        a: { cells: [{ at: 'b.2', isExecuted: true }] },
        b: { cells: [{ at: 'b.2', isExecuted: true }] },
        c: { cells: [{ at: 'b.2', isExecuted: true }] },
      },
    },
  ],
  safe: 'Each of the two commands asked a majority. Two majorities have a node in common, and it had one of the commands first. So one is always told to come after the other.',
};
