import type { Lesson } from './lesson.js';

export const leaderDies: Lesson = {
  id: 'leader-dies',
  title: 'The log and leader failover',
  scene: {
    protocol: 'multi-paxos',
    nodes: 3,
    seed: 8,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'milk' },
      { at: 980, do: 'propose', node: 'a', text: 'tea' },
      { at: 1006.2, do: 'kill', node: 'c' },
    ],
  },
  from: 1006,
  captions: [
    {
      text: 'Multi-Paxos chooses a sequence of commands: a log, with one command per slot. The leader, node c, holds promises for all slots, so each command needs only one round of votes. It has just proposed tea for slot 3.',
      asks: 'If c crashes now, is tea lost?',
      answers: ['no', 'yes'],
      when: { c: { leading: 'leads', cells: [{ at: '3', vote: { text: 'tea' } }] } },
    },
    {
      text: 'No. Node c has crashed and cannot count the votes, but nodes a and b have voted for tea in slot 3. Tea is chosen, because a majority has it on disk.',
      asks: 'Which node will discover that?',
      answers: ['the next leader', 'none'],
      when: {
        c: { state: 'down' },
        a: { cells: [{ at: '3', vote: { text: 'tea', durable: true } }] },
        b: { cells: [{ at: '3', vote: { text: 'tea', durable: true } }] },
      },
    },
    {
      text: 'The next leader. After a timeout, node a asked b whether it still receives heartbeats from c. It does not, so node a starts a higher ballot for slot 3 and all later slots.',
      asks: 'What must node a propose in slot 3?',
      answers: ['tea', 'anything'],
      when: { a: { leading: 'stands', ballot: '2.a' } },
    },
    {
      text: 'Tea. The promises report votes for tea in slot 3, so tea may already be chosen there, and node a must propose it again.',
      asks: 'Does the client have to retry?',
      answers: ['no', 'yes'],
      when: { a: { leading: 'leads', ballot: '2.a', cells: [{ at: '3', vote: { ballot: '2.a', text: 'tea' } }] } },
    },
    {
      text: 'No. Node a kept the request. It has now executed tea and replied to the client.',
      when: { a: { cells: [{ at: '3', isExecuted: true }] } },
    },
  ],
  safe: 'A chosen command is on the disks of a majority, not only in the leader’s memory. The next leader collects promises from a majority, so it always finds that command.',
};
