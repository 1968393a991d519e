import { expect, test } from 'vitest';
import { decision } from '../../examples/agents/src/decision.js';
import { duel } from '../../examples/agents/src/duel.js';
import { lateLearner } from '../../examples/agents/src/late-learner.js';

/** Returns the printed lines without their times and column padding. */
const linesOf = (play: (write: (line: string) => void) => void): readonly string[] => {
  const lines: string[] = [];
  play((line) =>
    lines.push(
      line
        .trim()
        .replace(/^[\d.]+ +/, '')
        .replace(/ +/g, ' '),
    ),
  );
  return lines;
};

test('a decision takes two phases', () => {
  expect(linesOf(decision)).toEqual([
    'p → a, b, c prepare 1.p',
    'a → p promise 1.p: no vote',
    'b → p promise 1.p: no vote',
    'c → p promise 1.p: no vote',
    'p → a, b, c accept 1.p "tea"',
    'a → p, b, c accepted 1.p "tea"',
    'b → p, a, c accepted 1.p "tea"',
    'c → p, a, b accepted 1.p "tea"',
  ]);
});

test('in a duel, no acceptor votes until one of the proposers stops', () => {
  const lines = linesOf(duel);
  const votes = lines.findIndex((line) => line.includes('accepted'));
  expect(lines.slice(0, votes).filter((line) => line.includes('prepare'))).toEqual([
    'p → a, b, c prepare 1.p',
    'q → a, b, c prepare 1.q',
    'p → a, b, c prepare 2.p',
    'q → a, b, c prepare 3.q',
    'p → a, b, c prepare 4.p',
  ]);
  expect(lines.slice(votes)).toEqual(['a → p, b, c', 'b → p, a, c', 'c → p, a, b'].map((who) => `${who} accepted 4.p "tea"`));
});

test('a learner that starts late learns the chosen value', () => {
  expect(linesOf(lateLearner).at(-1)).toBe('l has learned "tea"');
});
