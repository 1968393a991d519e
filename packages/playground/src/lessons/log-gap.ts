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
  from: 1006,
  captions: [
    {
      text: 'The leader, node c, has proposed tea for slot 5. Its links to a and b are cut, so both messages are lost.',
      asks: 'Which slot does the next command get?',
      answers: ['slot 6', 'slot 5', 'none'],
      when: { c: { leading: 'leads', cells: [{ at: '5', vote: { text: 'tea' } }] } },
    },
    {
      text: 'Slot 6. The links were restored, and node c proposed milk in that slot before it crashed. Nodes a and b have voted for milk, but only c has voted for tea.',
      asks: 'What can the next leader propose for slot 5?',
      answers: ['anything', 'only tea', 'only milk'],
      when: {
        c: { state: 'down' },
        a: { cells: [{ at: '6', vote: { text: 'milk', durable: true } }] },
        b: { cells: [{ at: '6', vote: { text: 'milk', durable: true } }] },
      },
    },
    {
      text: 'Anything. Nodes a and b form a majority and neither had voted in slot 5, so nothing is chosen there. Slot 6 cannot execute before slot 5, so the new leader, node b, fills the gap with a “no-op”, a command that does nothing.',
      asks: 'Is tea lost?',
      answers: ['no', 'yes'],
      when: { b: { leading: 'leads', cells: [{ at: '5', vote: { text: 'no-op' } }] } },
    },
    {
      text: 'No. Node a received no reply for tea, so it resent the request to the new leader. Tea is now in slot 8 and executes exactly once.',
      when: { a: { cells: [{ at: '8', chosen: 'tea' }] } },
    },
  ],
  safe: 'A majority has promised node b not to vote at lower ballots. Tea can therefore never be chosen in slot 5 too, even if node c restarts with its vote.',
};
