import type { Lesson } from './lesson.js';

/** Lesson: how phase 1 protects a chosen value. */
export const promise: Lesson = {
  id: 'promise',
  title: 'Why the value is safe',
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
      text: 'Tea is chosen: a and b have voted for it at ballot 1.a, and are a majority. But the line between a and c is cut, and c has not heard of tea.',
      asks: 'Soon a client asks c for coffee. May c ask for votes at once?',
      answers: ['no', 'yes'],
      when: {
        a: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true } }] },
        b: { cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true } }] },
        c: { promised: { ballot: '1.a' } },
      },
    },
    {
      text: 'Node c begins a ballot, too: 1.c. It is higher than 1.a, since the rounds are equal, and c comes after a. If c asked for votes at once, a majority might vote for coffee. So it must ask for promises first.',
      asks: 'Who can tell c of tea? Choose that node.',
      answers: { node: 'b' },
      when: { c: { leading: 'stands', ballot: '1.c' } },
      said: 'prepare 1.c',
    },
    {
      text: 'Node b: it is in both majorities, that of the votes for tea, and that of the promises to c. So c has heard of tea, and must propose tea, not coffee.',
      asks: 'And what will the client hear that wanted coffee?',
      answers: ['it is tea', 'it is coffee'],
      when: { c: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.c', text: 'tea' } }] } },
    },
    {
      text: 'That it is tea. Coffee has lost, but the nodes agree.',
      when: { c: { cells: [{ at: 'value', chosen: 'tea' }] } },
    },
  ],
  safe: 'Any two majorities have a node in common. Here it was b: it had voted for tea, and told c of that before c could propose anything. What if promises tell of different votes? The next lesson shows it.',
};
