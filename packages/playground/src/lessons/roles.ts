import type { Lesson } from './lesson.js';

/** Lesson: proposers, acceptors and learners on separate nodes. */
export const roles: Lesson = {
  id: 'roles',
  title: 'Proposers, acceptors, learners',
  scene: { protocol: 'synod', nodes: 5, seed: 1, roles: 'apart', acts: [{ at: 500, do: 'propose', node: 'a', text: 'tea' }] },
  from: 499,
  captions: [
    {
      text: 'So far, each node had three roles: proposers ask, acceptors promise and vote, and learners count the votes. Here each role has nodes of its own. A client asks a, the proposer, for tea.',
      asks: 'How many promises does a need, with five nodes?',
      answers: ['2', '3', '5'],
      when: { a: { leading: 'follows' } },
    },
    {
      text: 'Two. Only the acceptors b, c and d count, and two of three are a majority. So a may ask them to vote for tea.',
      asks: 'Whom must the acceptors tell?',
      answers: ['a and e', 'only a', 'each other'],
      when: { a: { leading: 'leads', ballot: '1.a' } },
    },
    {
      text: 'The learners, which are e and a. The acceptors themselves never hear whether tea is chosen, and need not know.',
      asks: 'Would tea be lost if a and e failed now?',
      answers: ['no', 'yes'],
      when: {
        b: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
        c: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
        d: { cells: [{ at: 'value', vote: { text: 'tea', durable: true } }] },
      },
    },
    {
      text: 'Nothing would be lost: another learner could ask the acceptors again. But a and e are well, and have counted the votes of a majority: it is tea.',
      when: { a: { cells: [{ at: 'value', chosen: 'tea' }] }, e: { cells: [{ at: 'value', chosen: 'tea' }] } },
    },
  ],
  safe: 'Only votes count, and they are on the disks of the acceptors. All proposers and learners may fail, and tea is still chosen.',
};
