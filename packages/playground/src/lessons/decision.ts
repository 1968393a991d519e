import type { Lesson } from './lesson.js';

export const decision: Lesson = {
  id: 'decision',
  title: 'Choosing one value',
  scene: { protocol: 'synod', nodes: 3, seed: 12, acts: [{ at: 500, do: 'propose', node: 'a', text: 'tea' }] },
  from: 499,
  captions: [
    {
      text: 'Three nodes must agree on one value and never change it. Messages can be lost, and any node can crash. A client has just asked node a to propose tea.',
      asks: 'Can node a choose tea on its own?',
      answers: ['no', 'yes'],
      when: { a: { promised: undefined } },
    },
    {
      text: 'No, because another node may be proposing a different value. Node a first sends “prepare 1.a”, where 1.a is its ballot: round 1, node a. A node that replies with a promise will reject all lower ballots.',
      asks: 'How many promises does node a need?',
      answers: ['2', '1', '3'],
      when: { a: { leading: 'stands', ballot: '1.a' } },
      sent: { from: 'a', kind: 'prepare' },
    },
    {
      text: 'A majority: two of three, including its own. No promise reported a vote, so node a is free to propose its client’s value. It sends “accept 1.a tea”.',
      asks: 'When is tea chosen?',
      answers: ['when two accept', 'when a asks', 'when all accept'],
      when: { a: { leading: 'leads', ballot: '1.a' } },
    },
    {
      text: 'When a majority has accepted it. A node accepts a value by voting for it and writing the vote to disk. Nodes a and b have voted, so tea is chosen, although no node knows it yet. The blue outline marks that majority.',
      asks: 'How do the nodes find out?',
      answers: ['they count votes', 'node a announces it'],
      when: {
        a: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true }, chosen: undefined }] },
        b: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true }, chosen: undefined }] },
      },
    },
    {
      text: 'Each node sends its vote to the others and counts the votes it receives. All three now know that tea is chosen.',
      when: {
        a: { cells: [{ at: 'value', chosen: 'tea' }] },
        b: { cells: [{ at: 'value', chosen: 'tea' }] },
        c: { cells: [{ at: 'value', chosen: 'tea' }] },
      },
    },
  ],
  safe: 'A majority has tea on disk, so every future majority includes a node that voted for tea. The next lesson shows how Paxos uses this.',
};
