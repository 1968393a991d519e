import type { Lesson } from './lesson.js';

export const readOn: Lesson = {
  id: 'read-on',
  title: 'Flexible quorums',
  scene: {
    protocol: 'synod',
    nodes: 4,
    seed: 12,
    quorums: { kind: 'counts', phase1: 3, phase2: 2 },
    acts: [
      { at: 500, do: 'propose', node: 'a', text: 'tea' },
      { at: 540, do: 'cut', from: 'a', to: 'c' },
      { at: 540, do: 'cut', from: 'a', to: 'd' },
      { at: 600, do: 'propose', node: 'd', text: 'coffee' },
    ],
  },
  from: 598,
  captions: [
    {
      text: 'This lesson returns to a single value, now with four nodes. Only a and b have voted for tea. They are not a majority, but this cluster needs only two votes to choose a value.',
      asks: 'Could c and d now choose coffee on their own?',
      answers: ['no', 'yes'],
      when: {
        a: { cells: [{ at: 'value', chosen: 'tea' }] },
        b: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
      },
    },
    {
      text: 'No. They could if two promises were also enough, but this cluster requires three, and any three nodes include a or b.',
      asks: 'What will node d propose?',
      answers: ['tea', 'coffee'],
      when: { d: { leading: 'stands', ballot: '1.d' } },
      sent: { from: 'd', kind: 'prepare' },
    },
    {
      text: 'Tea, because node b reported its vote for tea.',
      asks: 'With five nodes and two votes, how many promises are needed?',
      answers: ['4', '3'],
      when: { d: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.d', text: 'tea' } }] } },
    },
    {
      text: 'Four. The two quorum sizes must add up to more than the number of nodes, so that the quorums always overlap. Majorities are just the most common choice.',
      when: { d: { cells: [{ at: 'value', chosen: 'tea' }] } },
    },
  ],
  safe: 'Every lesson rests on the same rule: before it proposes, a proposer asks at least one node that voted for the chosen value.',
  reads: [
    { title: 'Paxos Made Simple', url: 'https://lamport.azurewebsites.net/pubs/paxos-simple.pdf' },
    { title: 'Paxos Made Moderately Complex', url: 'https://doi.org/10.1145/2673577' },
    { title: 'Flexible Paxos', url: 'https://arxiv.org/abs/1608.06696' },
  ],
};
