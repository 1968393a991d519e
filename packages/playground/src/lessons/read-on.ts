import type { Lesson } from './lesson.js';

/** Lesson: flexible quorums, and further reading. */
export const readOn: Lesson = {
  id: 'read-on',
  title: 'Must it be a majority?',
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
      text: 'Back to one value, now with four nodes. Only a and b have voted for tea. They are no majority, but here two votes are enough.',
      asks: 'Could c and d now choose coffee, without the others?',
      answers: ['no', 'yes'],
      when: {
        a: { cells: [{ at: 'value', chosen: 'tea' }] },
        b: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
      },
    },
    {
      text: 'No. They could, if two promises were enough, too. But here a proposer needs three, and of any three nodes one is a or b.',
      asks: 'What will d propose?',
      answers: ['tea', 'coffee'],
      when: { d: { leading: 'stands', ballot: '1.d' } },
      said: 'prepare 1.d',
    },
    {
      text: 'Tea, since b has told it of its vote.',
      asks: 'With five nodes and two votes: how many promises?',
      answers: ['4', '3'],
      when: { d: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.d', text: 'tea' } }] } },
    },
    {
      text: 'Four: promises and votes must together be more than there are nodes. Then they have a node in common. A majority of each is only the usual choice.',
      when: { d: { cells: [{ at: 'value', chosen: 'tea' }] } },
    },
  ],
  safe: 'In all of these lessons it is the same: whoever proposes has first asked a node that voted for what is chosen.',
  reads: [
    { title: 'Paxos Made Simple', url: 'https://lamport.azurewebsites.net/pubs/paxos-simple.pdf' },
    { title: 'Paxos Made Moderately Complex', url: 'https://doi.org/10.1145/2673577' },
    { title: 'Flexible Paxos', url: 'https://arxiv.org/abs/1608.06696' },
  ],
};
