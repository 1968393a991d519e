import type { Lesson } from './lesson.js';

export const promise: Lesson = {
  id: 'promise',
  title: 'Why a chosen value cannot change',
  scene: {
    protocol: 'synod',
    nodes: 3,
    seed: 1,
    acts: [
      { at: 500, do: 'propose', node: 'a', text: 'tea' },
      { at: 540, do: 'cut', from: 'a', to: 'c' },
      { at: 540, do: 'cut', from: 'c', to: 'a' },
      { at: 575, do: 'propose', node: 'c', text: 'coffee' },
    ],
  },
  from: 568,
  captions: [
    {
      text: 'Tea is chosen, because nodes a and b, a majority, voted for it at ballot 1.a. But the link between a and c is cut, so node c does not know about tea.',
      asks: 'A client is about to propose coffee at node c. Can c request votes right away?',
      answers: ['no', 'yes'],
      when: {
        a: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true } }] },
        b: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true } }] },
        c: { promised: { ballot: '1.a' } },
      },
    },
    {
      text: 'No, because a majority might then vote for coffee. Node c must collect promises first. It starts ballot 1.c, which is higher than 1.a: the rounds are equal, so the node name breaks the tie.',
      asks: 'Which node can report tea to c? Select it.',
      answers: { node: 'b' },
      when: { c: { leading: 'stands', ballot: '1.c' } },
      sent: { from: 'c', kind: 'prepare' },
    },
    {
      text: 'Node b, which is in both majorities: the one that voted for tea and the one that promised 1.c. Its promise reports its vote, so node c must propose tea instead of coffee.',
      asks: 'Which result does the client at c get?',
      answers: ['tea', 'coffee'],
      when: { c: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.c', text: 'tea' } }] } },
    },
    {
      text: 'Tea. The client’s own value was not chosen, but all nodes agree.',
      when: { c: { cells: [{ at: 'value', chosen: 'tea' }] } },
    },
  ],
  safe: 'Any two majorities overlap. Here they share node b, which reported its vote for tea before c could propose anything. The next lesson shows what happens when promises report different votes.',
};
