import { multiPaxos, type SkipOptions } from '@synod/core';
import { whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { fastPaxos } from '../../../simulator/src/fixed-limit-fast-paxos.js';
import { settingsFor } from '../../../support/legacy-format.js';
import { showDataInMessages } from '../../../support/show-data.js';
import { ALL, Fragile, poisoned } from './fragile-list.js';

showDataInMessages();

const DEPLOYMENTS: [string, typeof ALL, Parameters<typeof poisoned>[1]][] = [
  ['multiPaxos', ['a'], multiPaxos({ format: 11 })],
  ['multiPaxos', ALL, multiPaxos({ format: 11 })],
  ['fastPaxos', ALL, fastPaxos({ format: 11 })],
];

test.each(DEPLOYMENTS)(
  'under %s, the nodes %j quarantine a command that kills them, and serve again once it is skipped',
  async (_, names, protocol) => {
    const fragile = poisoned(names, protocol);
    expect(names.map((name) => fragile.quarantined(name)?.commands)).toEqual(names.map(() => '"poison"'));
    expect(fragile.deaths).toEqual(Object.fromEntries(names.map((name) => [name, 3])));
    expect(fragile.cluster.log).toContainEqual(expect.stringMatching(/died or hung at slot \d+ of group list \("poison"\)/));
    expect(await fragile.skip('a')).toBe('skipped');
    expect(fragile.submit('a', 'next', 3000).value).toBe(2);
    for (const name of names) fragile.kill(name);
    fragile.supervise();
    expect(fragile.lists()).toEqual(names.map(() => ['first', 'next']));
    expect(Object.values(fragile.deaths)).toEqual(names.map(() => 3));
    expect(names.map((name) => fragile.quarantined(name))).toEqual(names.map(() => undefined));
  },
);

test('a caller that still waits gets a refusal', async () => {
  const fragile = new Fragile();
  fragile.start('client');
  const outcome = fragile.submit('client', 'poison');
  fragile.supervise();
  expect(await fragile.skip('b')).toBe('skipped');
  expect(outcome.error).toMatchObject({ name: 'RefusedError', code: 'COMMAND_THREW' });
});

test('a quarantine survives a crash, and an orderly restart tries the command again', () => {
  const fragile = poisoned(['a']);
  fragile.kill('a');
  fragile.supervise();
  expect([fragile.deaths.a, fragile.quarantined('a')?.commands]).toEqual([3, '"poison"']);
  fragile.restartGracefully('a');
  fragile.supervise();
  expect([fragile.deaths.a, fragile.quarantined('a')?.commands]).toEqual([5, '"poison"']);
  fragile.vulnerable.clear();
  fragile.restartGracefully('a');
  expect(fragile.lists()).toEqual([['first', 'poison']]);
});

test('an unskipped command is tried once more after a minute, and then stays quarantined', () => {
  const fragile = poisoned(['a']);
  expect(fragile.quarantined('a')?.retryInMs).toBeGreaterThan(40_000);
  expect(whyNotReady(fragile.cluster.node('a').status())).toMatch(/has quarantined slot \d+/);
  for (let i = 0; i < 8; i++) fragile.supervise();
  expect([fragile.deaths.a, fragile.quarantined('a')?.commands, fragile.quarantined('a')?.retryInMs]).toEqual([4, '"poison"', undefined]);
});

test('a refused skip gives the operator another minute', async () => {
  const fragile = poisoned(['a']);
  fragile.cluster.run(30_000);
  expect(await fragile.skip('a', { commands: [1] })).toBe('BAD_OPTION');
  expect(fragile.quarantined('a')?.retryInMs).toBeGreaterThan(40_000);
});

test('a node that is killed during its first replay quarantines nothing', () => {
  const fragile = new Fragile(['a']);
  fragile.submit('a', 'poison');
  fragile.start('a');
  fragile.cluster.run(2000);
  expect(fragile.deaths.a).toBe(2);
  fragile.vulnerable.clear();
  fragile.start('a');
  expect([fragile.lists(), fragile.cluster.log.filter((line) => line.includes('died or hung'))]).toEqual([[['first', 'poison']], []]);
});

test('three kills that happen to hit the same harmless command need no operator', () => {
  const fragile = poisoned(['a']);
  fragile.vulnerable.clear();
  fragile.cluster.run(50_000);
  expect(fragile.lists()).toEqual([['first', 'poison']]);
});

/** A cluster that has quarantined one batch of these commands, and the results of its surviving callers. */
const withBatch = (...commands: string[]) => {
  const fragile = new Fragile();
  fragile.start('client');
  const outcomes = fragile.submitTogether('client', commands);
  fragile.supervise();
  return { fragile, results: () => outcomes.map(({ value, error }) => value ?? (error as { code: string }).code) };
};

test('the other commands of the batch take effect if the skip names the one at fault', async () => {
  const { fragile, results } = withBatch('x', 'poison', 'throw', 'y');
  expect(fragile.quarantined('a')?.batch).toEqual(['"x"', '"poison"', '"throw"', '"y"']);
  expect(await fragile.skip('a', { commands: [4] })).toBe('BAD_OPTION');
  expect(await fragile.skip('a', { commands: [1] })).toBe('skipped');
  expect(results()).toEqual([2, 'COMMAND_THREW', 'COMMAND_THREW', 3]);
  for (const name of ALL) fragile.kill(name);
  fragile.supervise();
  expect(fragile.lists()).toEqual(ALL.map(() => ['first', 'x', 'y']));
});

test('a skip that names the wrong command kills one node, and changes nothing', async () => {
  const { fragile, results } = withBatch('x', 'poison');
  expect(await fragile.skip('a', { commands: [0] })).not.toBe('skipped');
  expect(fragile.deaths).toEqual({ a: 4, b: 3, c: 3 });
  fragile.supervise();
  expect(await fragile.skip('b', { commands: [1] })).toBe('skipped');
  expect(results()).toEqual([2, 'COMMAND_THREW']);
});

test('nodes that are killed while a command throws need no operator', () => {
  const fragile = new Fragile();
  fragile.submitTogether('a', ['x', 'throw and die']);
  fragile.supervise();
  expect(fragile.lists()).toEqual(ALL.map(() => ['first', 'x']));
});

test.each([[['a']], [ALL]])('in format 9, the nodes %j, killed while a command throws, can skip just that command', async (names) => {
  const fragile = new Fragile(names, multiPaxos(settingsFor(9)));
  fragile.submitTogether('a', ['x', 'throw and die']);
  fragile.supervise();
  expect(names.map((name) => fragile.quarantined(name)?.threw)).toEqual(names.map(() => 'Error: no.'));
  expect(await fragile.skip('a')).toBe('skipped');
  expect(fragile.lists()).toEqual(names.map(() => ['first', 'x']));
  expect(names.map((name) => fragile.quarantined(name))).toEqual(names.map(() => undefined));
});

test('a node that keeps crashing at startup for another reason quarantines nothing', () => {
  const fragile = new Fragile(['a']);
  fragile.submit('a', 'harmless', 1);
  for (let start = 0; start < 5; start++) {
    fragile.kill('a');
    fragile.start('a');
    fragile.cluster.run(start * 100);
  }
  expect([fragile.lists(), fragile.quarantined('a')]).toEqual([[['first', 'harmless']], undefined]);
});

test('a command that another node has executed is tried once more, and cannot be skipped', async () => {
  const fragile = new Fragile();
  fragile.vulnerable.delete('a');
  fragile.vulnerable.delete('b');
  fragile.submit('a', 'poison');
  fragile.supervise();
  expect([fragile.deaths, fragile.quarantined('c')?.executedBy]).toEqual([{ c: 4 }, ['a', 'b']]);
  expect(await fragile.skip('c', { force: true })).toBe('ALREADY_EXECUTED');
  expect(await fragile.skip('a', { slot: fragile.quarantined('c')?.slot as number })).toBe('NOT_QUARANTINED');
  expect(fragile.submit('a', 'next', 3000).value).toBe(3);
});

test('nodes leave their quarantine by themselves once a repaired node has executed the command', () => {
  const fragile = poisoned();
  fragile.vulnerable.clear();
  fragile.restartGracefully('a');
  fragile.supervise();
  expect(fragile.lists()).toEqual(ALL.map(() => ['first', 'poison']));
});

test('a skip needs force while a node is unreachable, and that node applies the skip when it returns', async () => {
  const fragile = poisoned();
  fragile.kill('c');
  expect(await fragile.skip('a')).toBe('REPLICAS_UNREACHABLE');
  expect(await fragile.skip('a', { force: true })).toBe('skipped');
  fragile.start('c');
  fragile.cluster.run(3000);
  // It has learned the mark from the others, and has no vote for it.
  fragile.kill('c');
  fragile.supervise();
  expect([fragile.lists(), fragile.deaths.c]).toEqual([ALL.map(() => ['first']), 3]);
});

test('a node that has promised a skip does not try the command again, even after an orderly restart', async () => {
  const fragile = poisoned();
  fragile.kill('b');
  fragile.kill('c');
  expect(await fragile.skip('a', { force: true })).toBe('SKIP_PENDING');
  fragile.vulnerable.delete('a');
  fragile.restartGracefully('a');
  fragile.supervise(['a']);
  expect(fragile.quarantined('a')?.commands).toBe('"poison"');
  fragile.supervise();
  // The mark may have been chosen by now, with the vote that a gave before its restart.
  if (fragile.quarantined('b') !== undefined) await fragile.skip('b');
  expect(fragile.lists()).toEqual(ALL.map(() => ['first']));
});

test('skip rejects bad options', async () => {
  const fragile = new Fragile(['a']);
  const given = [
    { slot: -1 },
    { slot: 1.5 },
    { commands: [] },
    { commands: [-1] },
    { group: 'other' },
    { forced: true } as Partial<SkipOptions>,
    {},
  ];
  const codes = await Promise.all(given.map((options) => fragile.skip('a', options)));
  expect(codes).toEqual(['BAD_OPTION', 'BAD_OPTION', 'BAD_OPTION', 'BAD_OPTION', 'UNKNOWN_GROUP', 'BAD_OPTION', 'NOT_QUARANTINED']);
});

test('a skip takes effect although more entries precede it than a learner usually buffers', async () => {
  const fragile = poisoned(['a'], multiPaxos({ format: 11, commandBytes: 9 << 20, queue: { bytes: 1 << 28 } }));
  for (let i = 0; i < 9; i++) fragile.submit('a', 'x'.repeat(8 << 20), 10);
  expect(await fragile.skip('a')).toBe('skipped');
});
