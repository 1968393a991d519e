import type { Lesson } from './lesson.js';

/** Lesson: a fast round and a collision in Fast Paxos. */
export const fast: Lesson = {
  id: 'fast',
  title: 'A fast decision, and a collision',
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
      text: 'In Fast Paxos, the leader lets everybody propose. Here it is e, and a sends tea to all nodes at once, not only to e. They vote at the ballot “1.e fast”. It is just below 1.e, which e keeps for itself.',
      asks: 'How many must vote for tea?',
      answers: ['4', '3', '5'],
      when: { a: { cells: [{ at: '5', vote: { text: 'tea' } }] }, e: { leading: 'leads' } },
    },
    {
      text: 'Four of five, where otherwise three are enough. All have voted for tea. That took two messages, one after the other: “propose” and “voted”. By way of the leader it takes three or more.',
      asks: 'If two propose at the same moment, does one get four votes?',
      answers: ['not always', 'always'],
      when: { a: { cells: [{ at: '5', chosen: 'tea' }] } },
    },
    {
      text: 'Now a has proposed sugar, and b milk, at the same moment. Three nodes have voted for milk, and two for sugar. Neither has four votes: this is a collision.',
      asks: 'Which of the two may the leader propose now?',
      answers: ['either', 'only milk', 'only sugar'],
      when: {
        a: { cells: [{ at: '6', vote: { text: 'sugar' } }] },
        b: { cells: [{ at: '6', vote: { text: 'milk' } }] },
        c: { cells: [{ at: '6', vote: { text: 'sugar' } }] },
        d: { cells: [{ at: '6', vote: { text: 'milk' } }] },
        e: { cells: [{ at: '6', vote: { text: 'milk' } }] },
      },
    },
    {
      text: 'Either, since neither can get four votes any more. It proposes milk at 1.e, where three votes are enough. Sugar goes to the next slot.',
      when: {
        e: {
          cells: [
            { at: '6', vote: { ballot: '1.e', text: 'milk' } },
            { at: '7', vote: { text: 'sugar' } },
          ],
        },
      },
      asks: 'What has the collision cost?',
      answers: ['one more round', 'sugar is lost'],
    },
    {
      text: 'Another round of votes. So Fast Paxos is fast only if nodes seldom propose at the same moment.',
      when: {
        e: {
          cells: [
            { at: '6', chosen: 'milk' },
            { at: '7', chosen: 'sugar' },
          ],
        },
      },
    },
  ],
  safe: 'What is chosen fast has four votes of five. So of any three nodes that a leader asks, at least two have voted for it. What only one of three has voted for is not chosen.',
};
