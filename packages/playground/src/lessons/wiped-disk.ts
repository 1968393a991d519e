import type { Lesson } from './lesson.js';

/** Lesson: why a node that has lost its disk must not vote. */
export const wipedDisk: Lesson = {
  id: 'wiped-disk',
  title: 'Why a wiped disk must not vote',
  scene: {
    protocol: 'synod',
    nodes: 3,
    seed: 1,
    acts: [
      { at: 500, do: 'propose', node: 'a', text: 'tea' },
      { at: 700, do: 'wipe', node: 'b' },
      { at: 740, do: 'start', node: 'b' },
    ],
  },
  from: 701,
  captions: [
    {
      text: 'Tea is chosen: all three had voted for it. But now the disk of b has failed, and an empty one has taken its place. The vote of b is lost, and its promise, too.',
      asks: 'May b vote again when it is back?',
      answers: ['no', 'yes'],
      when: { b: { state: 'down', isWiped: true } },
    },
    {
      text: 'No. If only a and b had voted for tea, b and c could now choose coffee: neither would know of tea. But b does not even know that it has lost something. So each node with an empty disk must ask the others first: may I vote?',
      asks: 'How can the others tell?',
      answers: ['they know its disk', 'they ask b'],
      when: { b: { state: 'up', isWiped: true } },
      said: 'enrol me',
    },
    {
      text: 'They have noted with which disk b took part, and it was another one. So b has no vote. But it learns from them that tea is chosen, and can serve its clients. To vote again, it must be replaced as a member, which a later lesson shows.',
      when: { b: { promised: undefined, cells: [{ at: 'value', vote: undefined, chosen: 'tea' }] } },
    },
  ],
  safe: 'Only nodes that remember their votes may vote. So each majority still has a node that knows of tea.',
};
