import type { Lesson, NodePattern } from './lesson.js';

const KNOWS_BOTH: NodePattern = {
  cells: [
    { at: '1', chosen: 'milk' },
    { at: '2', chosen: 'sugar' },
  ],
};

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
      text: 'In Speculative Paxos, nodes execute a command as soon as it arrives, before it is chosen. Node a has sent milk to all nodes, but its link to c is cut, so the message to c is lost.',
      asks: 'What will node c do with the next command?',
      answers: ['execute it', 'wait for milk'],
      when: { a: { cells: [{ at: '1', vote: { text: 'milk' }, isExecuted: true }] } },
    },
    {
      text: 'Node c has executed sugar in slot 1, where a and b have milk. The nodes have diverged, and neither command is chosen yet.',
      asks: 'Which node’s order cannot stand? Select it.',
      answers: { node: 'c' },
      when: { c: { cells: [{ at: '1', vote: { text: 'sugar' }, isExecuted: true }] } },
    },
    {
      text: 'Node c’s. Node a became the leader, and every node rolled back the commands that were not chosen. All have now executed them again in the leader’s order: milk, then sugar.',
      asks: 'When can a client receive its result?',
      answers: ['once chosen', 'once executed'],
      when: {
        a: { leading: 'leads', cells: [{ at: '1', vote: { text: 'milk' }, takenBack: 'milk' }] },
        b: { cells: [{ at: '1', vote: { text: 'milk' }, takenBack: 'milk' }] },
        c: {
          cells: [
            { at: '1', vote: { text: 'milk' }, takenBack: 'sugar' },
            { at: '2', vote: { text: 'sugar' } },
          ],
        },
      },
    },
    {
      text: 'Once its command is chosen. A majority executed both commands in the leader’s order, so node a gave its client the results. All nodes now know that both are chosen.',
      when: { a: KNOWS_BOTH, b: KNOWS_BOTH, c: KNOWS_BOTH },
      replied: 'a',
    },
  ],
  safe: 'A node can roll back a speculative command, but never a chosen one. Clients receive only chosen results, so they never observe a rollback.',
};
