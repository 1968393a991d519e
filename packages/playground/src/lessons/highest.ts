import type { Lesson } from './lesson.js';

/** Lesson: why a proposer must adopt the value of the highest ballot. */
export const highest: Lesson = {
  id: 'highest',
  title: 'Why the highest ballot counts',
  scene: {
    protocol: 'synod',
    nodes: 3,
    seed: 1,
    acts: [
      { at: 500, do: 'propose', node: 'a', text: 'tea' },
      { at: 548, do: 'cut', from: 'a', to: 'b' },
      { at: 548, do: 'cut', from: 'b', to: 'a' },
      { at: 548, do: 'cut', from: 'a', to: 'c' },
      { at: 548, do: 'cut', from: 'c', to: 'a' },
      { at: 570, do: 'propose', node: 'c', text: 'coffee' },
      { at: 650, do: 'kill', node: 'c' },
      { at: 815, do: 'mend', from: 'a', to: 'b' },
      { at: 815, do: 'mend', from: 'b', to: 'a' },
    ],
  },
  from: 569,
  captions: [
    {
      text: 'Node a had its promises for 1.a, and has voted for tea itself. But then its lines were cut, and the others have never heard of tea.',
      asks: 'May c have coffee chosen now?',
      answers: ['yes', 'no'],
      when: { a: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true } }] } },
    },
    {
      text: 'Yes. Nodes b and c are a majority, and neither has voted. So tea is not chosen. And it never will be at 1.a, since both have now promised 1.c. So c may propose what it wants.',
      asks: 'If c fails once b has voted, too: is coffee lost?',
      answers: ['no', 'yes'],
      when: { c: { leading: 'leads', ballot: '1.c' } },
    },
    {
      text: 'No: b and c had voted for coffee, so it is chosen, and b remembers it. Then the power of c failed.',
      asks: 'Node a still has its vote for tea. Who can tell it of coffee? Choose that node.',
      answers: { node: 'b' },
      when: { b: { cells: [{ at: 'value', vote: { text: 'coffee', durable: true } }] }, c: { state: 'down' } },
    },
    {
      text: 'Now a can reach b again, and asks at 2.a. With the promise of b it will know of two votes: its own for tea at 1.a, and that of b for coffee at 1.c.',
      asks: 'Node a knows only these two votes, and not what is chosen. Which value must it propose?',
      answers: ['coffee', 'tea'],
      when: { a: { leading: 'stands', ballot: '2.a' }, b: { promised: { ballot: '2.a', durable: true } } },
    },
    {
      text: 'Only the one at the higher ballot. Before c proposed coffee, it had asked a majority. If tea had been chosen, c would have heard of it, and proposed tea. So a proposes coffee.',
      asks: 'Could a later proposer still bring tea back?',
      answers: ['no', 'yes'],
      when: { a: { leading: 'leads', ballot: '2.a', cells: [{ at: 'value', vote: { ballot: '2.a', text: 'coffee' } }] } },
    },
    {
      text: 'No. Whoever asks a majority hears of coffee, at the highest ballot, and must propose coffee again.',
      when: { a: { cells: [{ at: 'value', chosen: 'coffee' }] } },
    },
  ],
  safe: 'Each proposer asks a majority first, and proposes the value of the highest ballot that it hears of. So once a value is chosen, all higher ballots propose the same value.',
};
