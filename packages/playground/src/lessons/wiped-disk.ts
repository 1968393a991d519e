import type { Lesson } from './lesson.js';

/** Lesson: why a node that has lost its disk must not vote. */
export const wipedDisk: Lesson = {
  id: 'wiped-disk',
  title: 'Why a wiped node must not vote',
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
      text: 'All three nodes voted for tea, so tea is chosen. Then node b’s disk failed and was replaced with an empty one. Node b has lost both its vote and its promise.',
      asks: 'Can node b vote again after it restarts?',
      answers: ['no', 'yes'],
      when: { b: { state: 'down', isWiped: true } },
    },
    {
      text: 'No. If only a and b had voted for tea, b and c could now choose coffee. Node b cannot even detect that it has lost data, so a node with an empty disk must first ask the others whether it may vote.',
      asks: 'How can they detect the loss?',
      answers: ['they recorded its disk', 'they ask b'],
      when: { b: { state: 'up', isWiped: true } },
      sent: { from: 'b', kind: 'enrol' },
    },
    {
      text: 'They recorded the identity of b’s original disk, and the new one does not match. Node b cannot vote, but it still learns that tea is chosen and can serve clients. To vote again it must be replaced, as lesson 10 shows.',
      when: { b: { promised: undefined, cells: [{ at: 'value', vote: undefined, chosen: 'tea' }] } },
    },
  ],
  safe: 'Only nodes that remember their votes can vote, so every majority still includes a node that knows about tea.',
};
