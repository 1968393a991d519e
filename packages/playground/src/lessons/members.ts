import type { Lesson } from './lesson.js';

/** Lesson: reconfiguration, by replacing a member. */
export const members: Lesson = {
  id: 'members',
  title: 'Machines come and go',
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
      text: 'Machine b has failed for good. Another one takes its name. It begins with an empty disk, so it has no vote yet.',
      asks: 'Who decides that it may vote?',
      answers: ['all of them', 'b itself', 'the leader'],
      when: { b: { state: 'up', isWiped: true } },
    },
    {
      text: 'All of them, in the log: slot 3 says that b is replaced. From now on, c and the new b would be a majority. But they may not know what a and the former b had chosen.',
      asks: 'Whom must the leader ask, then?',
      answers: ['two majorities', 'the new members'],
      when: { c: { cells: [{ at: '3', chosen: 'b replaced' }] } },
    },
    {
      text: 'Two majorities: one of the former members, and one of the new ones. So c asks for promises again, at ballot 1:1.c. The 1 in front counts the changes of members, and makes it higher than all ballots before.',
      asks: 'When does the vote of b count?',
      answers: ['once both promise', 'at once'],
      when: { c: { leading: 'stands', ballot: '1:1.c' } },
    },
    {
      text: 'From now on. Both majorities have promised, and c leads again.',
      asks: 'When are the former members needed no more?',
      answers: ['when all have caught up', 'now'],
      when: { c: { leading: 'leads', ballot: '1:1.c' }, b: { isWiped: false } },
    },
    {
      text: 'Now. Each new member has on its disk all that was chosen before. Slot 5 says so: the members are “settled”.',
      when: { c: { cells: [{ at: '5', chosen: 'settled' }] } },
    },
  ],
  safe: 'Until the new members had everything on disk, the leader needed a majority of the former ones, too. So nothing that was chosen could be missed.',
};
