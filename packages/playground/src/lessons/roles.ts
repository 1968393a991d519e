import type { Lesson } from './lesson.js';

export const roles: Lesson = {
  id: 'roles',
  title: 'Proposers, acceptors and learners',
  scene: { protocol: 'synod', nodes: 5, seed: 1, roles: 'apart', acts: [{ at: 500, do: 'propose', node: 'a', text: 'tea' }] },
  from: 499,
  captions: [
    {
      text: 'So far, every node had three roles: proposers run ballots, acceptors promise and vote, and learners count votes. Here the acceptors are separate nodes. A client sends tea to the proposer, node a.',
      asks: 'There are five nodes. How many promises does a need?',
      answers: ['2', '3', '5'],
      when: { a: { leading: 'follows' } },
    },
    {
      text: 'Two. Only the acceptors b, c and d count, and two of three are a majority. Node a can now ask them to vote for tea.',
      asks: 'Where do the acceptors send their votes?',
      answers: ['to a and e', 'only to a', 'to each other'],
      when: { a: { leading: 'leads', ballot: '1.a' } },
    },
    {
      text: 'To the learners, nodes a and e. The acceptors never find out whether tea is chosen, and they do not need to.',
      asks: 'Would tea be lost if a and e crashed now?',
      answers: ['no', 'yes'],
      when: {
        b: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
        c: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
        d: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
      },
    },
    {
      text: 'No. Another learner could ask the acceptors for their votes. Here both learners are still running, and each has counted a majority of votes for tea.',
      when: { a: { cells: [{ at: 'value', chosen: 'tea' }] }, e: { cells: [{ at: 'value', chosen: 'tea' }] } },
    },
  ],
  safe: 'Only the votes matter, and they are on the acceptors’ disks. Tea remains chosen even if every proposer and learner crashes.',
};
