import { expect, test } from 'vitest';
import { EMPTY_LOG_HASH, hashesFrom } from '../../packages/speculative-paxos/src/acceptor/hash-chained-log.js';
import { pick, type Report } from '../../packages/speculative-paxos/src/acceptor/log-merge.js';
import type { Command } from '../../packages/speculative-paxos/src/command.js';

const commandOf = (name: string): Command => ({
  type: 'command',
  life: name.charCodeAt(0),
  number: 1,
  floor: 1,
  since: 0,
  origin: name,
  time: 0,
  payloads: [],
});

/** The log of a replica that has been in the first view ever since; each letter is a command. */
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

/** What a view begins with after a log that is chosen. */
const pickedAfter = (log: string, ...reports: readonly Report[]): string => named(pick(log.length, hashOf(log), reports, 2));

const hashOf = (log: string): number => hashesFrom(EMPTY_LOG_HASH, [...log].map(commandOf)).at(-1) as number;

// Of five replicas four choose. Of three that report at least two are among them.
test('a new view begins with the log that a fast quorum may have, whoever reports first', () => {
  expect(picked(2, has('ba'), has('ab'), has('abc'))).toBe('ab');
  expect(picked(2, has('ab'), has('ba'), has('ba'))).toBe('ba');
});

test('it has no commands that cannot be chosen: whoever still wants them sends them again', () => {
  expect(picked(2, has('ab'), has('ac'), has('db'))).toBe('a');
});

test('the same command in the same slot does not count after another log', () => {
  expect(picked(2, has('xac'), has('xbd'), has('ybd'))).toBe('x');
});

test('only the logs of the newest view count, though as many of an older one agree', () => {
  const newer = has('abc', { last: 1, began: 1 });
  expect(picked(2, has('acb'), has('acb'), newer, newer)).toBe('abc');
});

test('all that the newest view began with is kept', () => {
  expect(picked(2, has('cb'), has('abc', { last: 1, began: 2 }), has('cb'))).toBe('ab');
});

test('after a view that its leader ordered comes its longest log, whoever has it', () => {
  const led = { last: 1, order: 'leader' } as const;
  expect(picked(2, has('a', led), has('abc', led), has('ca'))).toBe('abc');
});

test('what one replica knows to be chosen is kept, though the others that report have it not', () => {
  expect(picked(2, has('ba'), has('ba'), has('ab', { chosen: 2 }))).toBe('ab');
});

test('nor does a log that has other commands than those that are chosen, before or after the slot from which it is reported', () => {
  const [chosen, other] = [{ before: hashOf('x') }, { before: hashOf('y') }];
  expect(pickedAfter('x', has('ab', chosen), has('cb', other), has('cb', other))).toBe('');
  expect(picked(2, has('abe', { chosen: 2 }), has('bac'), has('bac'))).toBe('ab');
});

test('of logs that are reported after what the newest view began with, the longest has no more right than others', () => {
  const after = { before: hashOf('xy') };
  expect(pickedAfter('xy', has('cde', after), has('ab', after), has('ab', after))).toBe('ab');
});
