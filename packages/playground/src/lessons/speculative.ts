import type { Lesson } from './lesson.js';

/** Lesson: speculative execution and rollback in Speculative Paxos. */
export const speculative: Lesson = {
  id: 'speculative',
  title: 'Execute first, decide later',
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
      text: 'In Speculative Paxos, nodes execute a command as soon as it arrives, before it is chosen. Node a has sent milk to all. But its line to c is cut, and c never gets it.',
      asks: 'What will c do with the next command?',
      answers: ['execute it', 'wait for milk'],
      when: { a: { cells: [{ at: '1', vote: { text: 'milk' }, isExecuted: true }] } },
    },
    {
      text: 'It has executed sugar in slot 1, where a and b have milk. So the nodes differ, and neither is chosen yet.',
      asks: 'Who must take something back? Choose that node.',
      answers: { node: 'c' },
      when: { c: { cells: [{ at: '1', vote: { text: 'sugar' }, isExecuted: true }] } },
    },
    {
      text: 'Node c. Node a has asked all what they have executed, and now leads: it tells them the order that the majority had. So c has taken sugar back, and executed milk first.',
      asks: 'When may clients be told their results?',
      answers: ['once chosen', 'once executed'],
      when: { c: { cells: [{ at: '1', vote: { text: 'milk' }, takenBack: 'sugar' }] } },
    },
    {
      text: 'Now: a majority has executed the same in the order of the leader, so it is chosen.',
      when: { a: { cells: [{ at: '2', chosen: 'sugar' }] } },
    },
  ],
  safe: 'A node may take back what it has executed, but never what is chosen. Clients are told only what is chosen, so nobody has heard of what was taken back.',
};
