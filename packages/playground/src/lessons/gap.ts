import type { Lesson } from './lesson.js';

/** Lesson: a new leader fills a gap in the log with a no-op. */
export const gap: Lesson = {
  id: 'gap',
  title: 'A gap in the log',
  scene: {
    protocol: 'multi-paxos',
    nodes: 3,
    seed: 3,
    acts: [
      { at: 700, do: 'propose', node: 'a', text: 'bread' },
      { at: 700, do: 'propose', node: 'b', text: 'butter' },
      { at: 980, do: 'propose', node: 'a', text: 'tea' },
      { at: 1000, do: 'cut', from: 'c', to: 'a' },
      { at: 1000, do: 'cut', from: 'c', to: 'b' },
      { at: 1012, do: 'propose', node: 'b', text: 'milk' },
      { at: 1029, do: 'mend', from: 'c', to: 'a' },
      { at: 1029, do: 'mend', from: 'c', to: 'b' },
      { at: 1045, do: 'kill', node: 'c' },
    ],
  },
  from: 1004,
  captions: [
    {
      text: 'The leader c has proposed tea for slot 5. But its lines to a and b are cut, and both messages are lost.',
      asks: 'Where does the next command go?',
      answers: ['slot 6', 'slot 5', 'nowhere'],
      when: { c: { leading: 'leads', cells: [{ at: '5', vote: { text: 'tea' } }] } },
    },
    {
      text: 'It gets slot 6. The lines work again, and a and b have voted for milk there. But then c failed, and only c has voted for tea.',
      asks: 'What may the next leader put into slot 5?',
      answers: ['anything', 'only tea', 'only milk'],
      when: {
        c: { state: 'down' },
        a: { cells: [{ at: '6', vote: { text: 'milk', durable: true } }] },
        b: { cells: [{ at: '6', vote: { text: 'milk', durable: true } }] },
      },
    },
    {
      text: 'Anything: a and b are a majority, and neither has voted in slot 5, so nothing is chosen there. But slot 6 has to wait for it. So b, which now leads, fills the gap with a “no-op”, a command that does nothing.',
      asks: 'Is tea lost?',
      answers: ['no', 'yes'],
      when: { b: { leading: 'leads', cells: [{ at: '5', vote: { text: 'no-op' } }] } },
    },
    {
      text: 'No. The client of a wanted tea, and a had no answer, so it has asked the new leader. Now tea is in slot 8, and is executed once.',
      when: { a: { cells: [{ at: '8', chosen: 'tea' }] } },
    },
  ],
  safe: 'A majority has promised b not to vote at lower ballots. So tea can never be chosen in slot 5 as well, even if c comes back with its vote.',
};
