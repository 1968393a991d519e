import type { Lesson } from './lesson.js';

/** Lesson: a partial network partition, in which only one node reaches all others. */
export const oneHearsAll: Lesson = {
  id: 'one-hears-all',
  title: 'A partial network partition',
  scene: {
    protocol: 'multi-paxos',
    nodes: 3,
    seed: 9,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'tea' },
      { at: 1000, do: 'cut', from: 'a', to: 'c' },
      { at: 1000, do: 'cut', from: 'c', to: 'a' },
      { at: 1400, do: 'propose', node: 'a', text: 'milk' },
    ],
  },
  from: 1401,
  captions: [
    {
      text: 'The link between node a and the leader, node c, is cut, but b can reach both. Node a forwarded a client’s request for milk to c, and the message was lost. To node a, the leader appears to have crashed.',
      asks: 'Should node a start an election?',
      answers: ['not yet', 'yes'],
      when: { a: { leading: 'follows' }, c: { leading: 'leads' } },
    },
    {
      text: 'Not yet. It first asks the others whether they can reach a leader, and node b can. Without this check, known as pre-vote, a and c would keep taking leadership from each other.',
      asks: 'Which node can relay milk to the leader? Select it.',
      answers: { node: 'b' },
      when: {},
      sent: { from: 'b', kind: 'probed' },
    },
    {
      text: 'Node b relays it. The leader has now proposed milk, and needs only b’s vote besides its own.',
      asks: 'How does the reply reach the client at node a?',
      answers: ['through b', 'directly from c'],
      when: { c: { leading: 'leads', cells: [{ at: '3', vote: { text: 'milk' } }] } },
    },
    {
      text: 'Through b again. The client has just received the reply. Node a does not have slot 3 yet, and has asked b for it.',
      when: { b: { cells: [{ at: '3', isExecuted: true }] } },
      replied: 'a',
    },
  ],
  safe: 'Safety was never at risk, because a new leader needs promises from a majority, and they report every chosen value. Pre-vote only keeps the cluster available.',
};
