import type { Lesson } from './lesson.js';

export const fast: Lesson = {
  id: 'fast',
  title: 'Fast Paxos and collisions',
  scene: {
    protocol: 'fast-paxos',
    nodes: 5,
    seed: 44,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'bread' },
      { at: 800, do: 'propose', node: 'b', text: 'butter' },
      { at: 1200, do: 'propose', node: 'a', text: 'tea' },
      { at: 1400, do: 'propose', node: 'a', text: 'sugar' },
      { at: 1400, do: 'propose', node: 'b', text: 'milk' },
    ],
  },
  from: 1200.1,
  captions: [
    {
      text: 'In Fast Paxos, node a sends tea directly to all nodes, bypassing the leader, e. Their promise for ballot 1.e covers both of its steps: first “1.e fast”, open to any node, then the leader’s own “1.e”.',
      asks: 'How many votes does tea need?',
      answers: ['4', '3', '5'],
      when: { a: { cells: [{ at: '5', vote: { text: 'tea' } }] }, e: { leading: 'leads' } },
    },
    {
      text: 'Four of five, instead of the usual three. All nodes voted for tea. That took two message delays, “propose” and “voted”, compared with at least three through the leader.',
      asks: 'If two nodes propose at once, does one value get four votes?',
      answers: ['not always', 'always'],
      when: { a: { cells: [{ at: '5', chosen: 'tea' }] } },
    },
    {
      text: 'Not always. Node a proposed sugar and node b proposed milk at the same time. Sugar has three votes and milk has two, so neither has four. This is a collision.',
      asks: 'Which value can the leader propose now?',
      answers: ['either', 'only milk', 'only sugar'],
      when: {
        a: { cells: [{ at: '6', vote: { text: 'sugar' } }] },
        b: { cells: [{ at: '6', vote: { text: 'milk' } }] },
        c: { cells: [{ at: '6', vote: { text: 'sugar' } }] },
        d: { cells: [{ at: '6', vote: { text: 'milk' } }] },
        e: { cells: [{ at: '6', vote: { text: 'sugar' } }] },
      },
    },
    {
      text: 'Either, because neither can reach four votes any more. The leader proposes sugar for slot 6 at ballot 1.e, where three votes are enough. The same messages also propose milk again, in a fast round for slot 7.',
      when: {
        e: {
          cells: [
            { at: '6', vote: { ballot: '1.e', text: 'sugar' } },
            { at: '7', vote: { text: 'milk', step: -1 } },
          ],
        },
      },
      asks: 'What did the collision cost?',
      answers: ['one more round', 'milk is lost'],
    },
    {
      text: 'One more round. Sugar is now chosen in slot 6, and milk in slot 7. Fast Paxos is therefore faster only when concurrent proposals are rare.',
      when: {
        e: {
          cells: [
            { at: '6', chosen: 'sugar' },
            { at: '7', chosen: 'milk' },
          ],
        },
      },
    },
  ],
  safe: 'A value chosen in a fast round has four of five votes, so at least two of any three nodes that a leader asks have voted for it. A value with only one of those three votes cannot have been chosen.',
};
