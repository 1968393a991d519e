import type { Lesson } from './lesson.js';

/** Lesson: leader failover in Multi-Paxos. */
export const leaderDies: Lesson = {
  id: 'leader-dies',
  title: 'The leader dies',
  scene: {
    protocol: 'multi-paxos',
    nodes: 3,
    seed: 8,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'milk' },
      { at: 980, do: 'propose', node: 'a', text: 'tea' },
      { at: 1020, do: 'kill', node: 'c' },
    ],
  },
  from: 1006,
  captions: [
    {
      text: 'From here on, many values are chosen, one after the other: a log, with a slot for each. Node c leads: its promises hold for all slots, so each command needs only a round of votes. It has just proposed tea for slot 3.',
      asks: 'If c fails right now, is tea lost?',
      answers: ['no', 'yes'],
      when: { c: { leading: 'leads', cells: [{ at: '3', vote: { text: 'tea' } }] } },
    },
    {
      text: 'The power of c has failed. Nodes a and b have voted for tea, but c cannot count their votes any more. Tea is chosen all the same: a majority has it on disk.',
      asks: 'Who finds that out?',
      answers: ['the next leader', 'nobody'],
      when: {
        c: { state: 'down' },
        a: { cells: [{ at: '3', vote: { text: 'tea', durable: true } }] },
        b: { cells: [{ at: '3', vote: { text: 'tea', durable: true } }] },
      },
    },
    {
      text: 'The next leader. After some silence, a has asked b whether it still hears c. It does not. So a begins a higher ballot, for all slots from 3 on.',
      asks: 'What must a propose in slot 3?',
      answers: ['tea', 'anything'],
      when: { a: { leading: 'stands', ballot: '2.a' } },
    },
    {
      text: 'Tea. Both a and b have voted for it in slot 3. So it may be chosen there, and a must propose it again.',
      asks: 'Does the client have to ask again?',
      answers: ['no', 'yes'],
      when: { a: { leading: 'leads', ballot: '2.a', cells: [{ at: '3', vote: { ballot: '2.a', text: 'tea' } }] } },
    },
    {
      text: 'No. Node a has kept its request. Tea is executed, and the client is told so now.',
      when: { a: { cells: [{ at: '3', isExecuted: true }] } },
    },
  ],
  safe: 'What is chosen is on the disks of a majority, not only in the memory of the leader. The next leader asks a majority, and so hears of it.',
};
