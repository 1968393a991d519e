import type { Lesson } from './lesson.js';

/** Lesson: why a proposer must adopt the value of the highest ballot. */
export const highest: Lesson = {
  id: 'highest',
  title: 'Why the highest ballot wins',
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
      text: 'Node a collected promises for ballot 1.a and voted for tea. Its links were then cut, so its proposal never reached the other nodes.',
      asks: 'Can node c still get coffee chosen?',
      answers: ['yes', 'no'],
      when: { a: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.a', text: 'tea', durable: true } }] } },
    },
    {
      text: 'Yes. Nodes b and c form a majority and neither has voted for tea, so tea is not chosen. Both have now promised 1.c, so tea can never be chosen at 1.a. Node c proposes coffee.',
      asks: 'If c crashes after b has voted, is coffee lost?',
      answers: ['no', 'yes'],
      when: {
        b: { promised: { ballot: '1.c' } },
        c: { leading: 'leads', cells: [{ at: 'value', vote: { ballot: '1.c', text: 'coffee' } }] },
      },
    },
    {
      text: 'No. Nodes b and c both voted for coffee before c crashed, so coffee is chosen. Node b still has its vote on disk.',
      asks: 'Node a still has its vote for tea. Which node can report coffee to it? Select that node.',
      answers: { node: 'b' },
      when: { b: { cells: [{ at: 'value', vote: { text: 'coffee', durable: true } }] }, c: { state: 'down' } },
    },
    {
      text: 'Node a can reach b again and starts ballot 2.a. With b’s promise, it will know of two votes: its own for tea at 1.a, and b’s for coffee at 1.c.',
      asks: 'Node a cannot see which value is chosen. Which one must it propose?',
      answers: ['coffee', 'tea'],
      when: { a: { leading: 'stands', ballot: '2.a' }, b: { promised: { ballot: '2.a', durable: true } } },
    },
    {
      text: 'Coffee, which has the higher ballot. Node c collected promises from a majority before it proposed coffee. If tea had been chosen, c would have found it and proposed tea instead.',
      asks: 'Can a later proposer bring tea back?',
      answers: ['no', 'yes'],
      when: { a: { leading: 'leads', ballot: '2.a', cells: [{ at: 'value', vote: { ballot: '2.a', text: 'coffee' } }] } },
    },
    {
      text: 'No. In every majority, the vote with the highest ballot is for coffee, so every later proposer must propose coffee.',
      when: { a: { cells: [{ at: 'value', chosen: 'coffee' }] } },
    },
  ],
  safe: 'A proposer first collects promises from a majority, then proposes the value of the highest-ballot vote that they report. Once a value is chosen, all higher ballots therefore carry that value.',
};
