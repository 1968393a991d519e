import type { Lesson } from './lesson.js';

export const members: Lesson = {
  id: 'members',
  title: 'Replacing a member',
  scene: {
    protocol: 'multi-paxos',
    nodes: 3,
    seed: 3,
    acts: [
      { at: 800, do: 'propose', node: 'a', text: 'tea' },
      { at: 1000, do: 'replace', node: 'b' },
    ],
  },
  from: 1314.1,
  captions: [
    {
      text: 'Node b’s machine has failed permanently, and a new machine has taken its name. The new node starts with an empty disk, so it cannot vote yet.',
      asks: 'Who decides that it may vote?',
      answers: ['the members', 'b itself', 'the leader'],
      when: { b: { state: 'up', isWiped: true } },
    },
    {
      text: 'The members, through the log: slot 3 records that b is replaced. Node c and the new b would now form a majority, but they might not know a value that a and the old b had chosen.',
      asks: 'Whose promises does the leader need now?',
      answers: ['two majorities', 'the new members'],
      when: { c: { cells: [{ at: '3', chosen: 'b replaced' }] } },
    },
    {
      text: 'Two majorities: one of the old members and one of the new. Node c therefore collects promises again, at ballot 1:1.c. The prefix 1 counts membership changes, and makes this ballot higher than all earlier ones.',
      asks: 'When does b’s vote count?',
      answers: ['once both promise', 'immediately'],
      when: { c: { leading: 'stands', ballot: '1:1.c' } },
    },
    {
      text: 'From now on. Both majorities have promised, and node c is the leader again.',
      asks: 'When are the old members no longer needed?',
      answers: ['when all have caught up', 'now'],
      when: { c: { leading: 'leads', ballot: '1:1.c' }, b: { isWiped: false } },
    },
    {
      text: 'When every new member has all earlier decisions on disk. That is now the case, and slot 5 records that the membership is “settled”.',
      when: { c: { cells: [{ at: '5', chosen: 'settled' }] } },
    },
  ],
  safe: 'Until the new members had everything on disk, the leader also needed a majority of the old members, so it could not miss a chosen value.',
};
