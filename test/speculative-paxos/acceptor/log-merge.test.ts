import { expect, test } from 'vitest';
import { EMPTY_LOG_HASH, hashesFrom } from '../../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { pick, type Report } from '../../../packages/speculative-paxos/src/acceptor/log-merge.js';
import type { Command } from '../../../packages/speculative-paxos/src/command.js';

const commandOf = (name: string): Command => ({
  type: 'command',
  incarnation: name.charCodeAt(0),
  number: 1,
  floor: 1,
  since: 0,
  origin: name,
  time: 0,
  payloads: [],
});

/** Creates the report of a replica that is still in the first view. Each letter is a command. */
const has = (log: string, other: Partial<Report> = {}): Report => ({
  last: 0,
  order: 'network',
  began: 0,
  chosen: 0,
  before: EMPTY_LOG_HASH,
  commands: log.split('').map(commandOf),
  ...other,
});

const named = (commands: readonly Command[]): string => commands.map(({ origin }) => origin).join('');

const picked = (least: number, ...reports: readonly Report[]): string => named(pick(0, EMPTY_LOG_HASH, reports, least));

/** Returns the commands with which a view starts after this chosen prefix. */
const pickedAfter = (log: string, ...reports: readonly Report[]): string => named(pick(log.length, hashOf(log), reports, 2));

const hashOf = (log: string): number => hashesFrom(EMPTY_LOG_HASH, [...log].map(commandOf)).at(-1) as number;

// With five replicas, a fast quorum has four, so at least two of any three reports come from it.
test('a new view starts with the log that a fast quorum may have, in any order of reports', () => {
  expect(picked(2, has('ba'), has('ab'), has('abc'))).toBe('ab');
  expect(picked(2, has('ab'), has('ba'), has('ba'))).toBe('ba');
});

test('a new view omits commands that cannot have been chosen', () => {
  expect(picked(2, has('ab'), has('ac'), has('db'))).toBe('a');
});

test('the same command in the same slot does not count after a different prefix', () => {
  expect(picked(2, has('xac'), has('xbd'), has('ybd'))).toBe('x');
});

test('only the logs of the newest view count, even if as many of an older view agree', () => {
  const newer = has('abc', { last: 1, began: 1 });
  expect(picked(2, has('acb'), has('acb'), newer, newer)).toBe('abc');
});

test('the initial log of the newest view is kept', () => {
  expect(picked(2, has('cb'), has('abc', { last: 1, began: 2 }), has('cb'))).toBe('ab');
});

test('after a leader-ordered view, its longest log is picked', () => {
  const led = { last: 1, order: 'leader' } as const;
  expect(picked(2, has('a', led), has('abc', led), has('ca'))).toBe('abc');
});

test('a prefix that one replica knows to be chosen is kept, even if the other reports lack it', () => {
  expect(picked(2, has('ba'), has('ba'), has('ab', { chosen: 2 }))).toBe('ab');
});

test('a log that diverges from the chosen prefix is ignored, whether before or after the first reported slot', () => {
  const [chosen, other] = [{ before: hashOf('x') }, { before: hashOf('y') }];
  expect(pickedAfter('x', has('ab', chosen), has('cb', other), has('cb', other))).toBe('');
  expect(picked(2, has('abe', { chosen: 2 }), has('bac'), has('bac'))).toBe('ab');
});

test('the longest log has no priority if the reports start after the initial log of the newest view', () => {
  const after = { before: hashOf('xy') };
  expect(pickedAfter('xy', has('cde', after), has('ab', after), has('ab', after))).toBe('ab');
});
