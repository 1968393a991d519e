import type { Lesson } from './lesson.js';

/** Lesson: speculative execution and rollback in Speculative Paxos. */
export const speculative: Lesson = {
  id: 'speculative',
  title: 'Speculative Paxos and rollback',
  scene: {
    protocol: 'speculative-paxos',
    nodes: 3,
    seed: 1,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'tea' },
      { at: 950, do: 'cut', from: 'a', to: 'c' },
      { at: 1000, do: 'propose', node: 'a', text: 'milk' },
      { at: 1010, do: 'mend', from: 'a', to: 'c' },
      { at: 1020, do: 'propose', node: 'a', text: 'sugar' },
    ],
  },
  from: 1000.1,
  captions: [
    {
      text: 'In Speculative Paxos, nodes execute a command as soon as it arrives, before it is chosen. Node a has sent milk to all nodes, but its link to c is cut, so c never receives it.',
      asks: 'What will node c do with the next command?',
      answers: ['execute it', 'wait for milk'],
      when: { a: { cells: [{ at: '1', vote: { text: 'milk' }, isExecuted: true }] } },
    },
    {
      text: 'Node c has executed sugar in slot 1, where a and b have milk. The nodes have diverged, and neither command is chosen yet.',
      asks: 'Which node must roll back? Select it.',
      answers: { node: 'c' },
      when: { c: { cells: [{ at: '1', vote: { text: 'sugar' }, isExecuted: true }] } },
    },
    {
      text: 'Node c. Node a collected every node’s log, became the leader and announced the majority’s order. Node c has rolled back sugar and executed milk first.',
      asks: 'When can a client receive its result?',
      answers: ['once chosen', 'once executed'],
      when: { c: { cells: [{ at: '1', vote: { text: 'milk' }, takenBack: 'sugar' }] } },
    },
    {
      text: 'Once its command is chosen. That has just happened, because a majority has executed the same commands in the leader’s order.',
      when: { a: { cells: [{ at: '2', chosen: 'sugar' }] } },
    },
  ],
  safe: 'A node can roll back a speculative command, but never a chosen one. Clients receive only chosen results, so they never observe a rollback.',
};
