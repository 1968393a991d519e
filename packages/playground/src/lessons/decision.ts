import type { Lesson } from './lesson.js';

/** Lesson: how single-decree Paxos chooses a value. */
export const decision: Lesson = {
  id: 'decision',
  title: 'A decision',
  scene: { protocol: 'synod', nodes: 3, seed: 12, acts: [{ at: 500, do: 'propose', node: 'a', text: 'tea' }] },
  from: 499,
  captions: [
    {
      text: 'Three machines are to agree on one value, and to keep it for ever. Messages may get lost, and each machine may fail. Now a client asks node a for tea.',
      asks: 'May node a decide on tea all alone?',
      answers: ['no', 'yes'],
      when: { a: { promised: undefined } },
    },
    {
      text: 'No: at the same moment, another node may want something else. So a first asks all for a promise: “prepare 1.a”. The number 1.a is its ballot: round 1, of a. Who promises will not accept a value at a lower ballot.',
      asks: 'How many promises does a need?',
      answers: ['2', '1', '3'],
      when: { a: { leading: 'stands', ballot: '1.a' } },
      said: 'prepare 1.a',
    },
    {
      text: 'A majority: two of three, and its own promise counts. Nobody has accepted a value before, so a may propose what its client wants: “accept 1.a tea”.',
      asks: 'Tea is chosen as soon as …',
      answers: ['two accept', 'node a asks', 'all accept'],
      when: { a: { leading: 'leads', ballot: '1.a' } },
    },
    {
      text: '… a majority has accepted it. To accept is to vote, and to keep the vote on disk. Nodes a and b have done so. So tea is chosen, though nobody knows it yet: the blue shape is its majority.',
      asks: 'How do they find out?',
      answers: ['they count votes', 'node a tells them'],
      when: {
        a: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true }, chosen: undefined }] },
        b: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true }, chosen: undefined }] },
      },
    },
    {
      text: 'Each node tells all others of its vote, and each counts the votes. Now all know that it is tea.',
      when: {
        a: { cells: [{ at: 'value', chosen: 'tea' }] },
        b: { cells: [{ at: 'value', chosen: 'tea' }] },
        c: { cells: [{ at: 'value', chosen: 'tea' }] },
      },
    },
  ],
  safe: 'A majority has tea on disk. Whichever majority somebody asks later, one of its nodes has voted for tea. The next lesson shows what follows from that.',
};
