import type { Lesson } from './lesson.js';

export const noLeader: Lesson = {
  id: 'no-leader',
  title: 'EPaxos: no leader',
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
      text: 'Egalitarian Paxos (EPaxos) has no leader and no single log. Each node proposes its own clients’ commands. Milk is node a’s first command, so it is called a.1, and sugar is b.1.',
      asks: 'In which order do they execute?',
      answers: ['any order', 'a.1 first', 'b.1 first'],
      when: { a: { cells: [{ at: 'a.1', vote: { text: 'milk' } }] }, b: { cells: [{ at: 'b.1', vote: { text: 'sugar' } }] } },
    },
    {
      text: 'In any order. Milk and sugar do not conflict, so neither waits for the other. Both are chosen after one round trip.',
      asks: 'Does the order ever matter?',
      answers: ['yes', 'no'],
      when: { a: { cells: [{ at: 'a.1', isExecuted: true }] }, b: { cells: [{ at: 'b.1', isExecuted: true }] } },
    },
    {
      text: 'Yes. Node a receives “n + 5” and node b receives “n × 2”, which gives 10 or 5 depending on the order. Each node reports which command it saw first: c has b.2 after a.2, but b has a.2 after b.2.',
      asks: 'Which order wins?',
      answers: ['the majority’s', 'node b’s'],
      when: { b: { cells: [{ at: 'a.2', note: 'after b.2' }] }, c: { cells: [{ at: 'b.2', note: 'after a.2' }] } },
    },
    {
      text: 'The majority’s. Nodes a and c both put a.2 first, so “n + 5” is chosen immediately.',
      asks: 'What will n be?',
      answers: ['10', '5'],
      when: { a: { cells: [{ at: 'a.2', chosen: 'n + 5' }] } },
    },
    {
      text: '10 on every node: first + 5, which gave a’s client 5, then × 2. Nodes a and c reported that b.2 depends on a.2, and node b needed a second round to get that dependency accepted.',
      when: {
        a: { cells: [{ at: 'b.2', isExecuted: true }] },
        b: { cells: [{ at: 'b.2', isExecuted: true }] },
        c: { cells: [{ at: 'b.2', isExecuted: true }] },
      },
    },
  ],
  safe: 'Each command was sent to a majority. The two majorities share a node, which saw one command first, so at least one command always depends on the other.',
};
