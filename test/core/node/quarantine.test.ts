import { multiPaxos, type SkipOptions } from '@synod/core';
import { fastPaxos } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { ALL, Fragile, poisoned } from './fragile.js';

test.each([
  ['multiPaxos', ['a'], multiPaxos()],
  ['multiPaxos', ALL, multiPaxos()],
  ['fastPaxos', ALL, fastPaxos()],
])('by %s, the nodes %j quarantine a command that kills them, and serve again once it is skipped', async (_, names, protocol) => {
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
});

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
  fragile.restartInOrder('a');
  fragile.supervise();
  expect([fragile.deaths.a, fragile.quarantined('a')?.commands]).toEqual([4, '"poison"']);
  fragile.vulnerable.clear();
  fragile.restartInOrder('a');
  expect(fragile.lists()).toEqual([['first', 'poison']]);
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
  fragile.restartInOrder('a');
  fragile.supervise();
  expect(fragile.lists()).toEqual(ALL.map(() => ['first', 'poison']));
});

test('a skip needs force while a node is unreachable, which follows when it is back', async () => {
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
  fragile.restartInOrder('a');
  fragile.supervise(['a']);
  expect(fragile.quarantined('a')?.commands).toBe('"poison"');
  fragile.supervise();
  // The mark may have been chosen by now, with the vote that a gave before its restart.
  if (fragile.quarantined('b') !== undefined) await fragile.skip('b');
  expect(fragile.lists()).toEqual(ALL.map(() => ['first']));
});

test('skip rejects bad options', async () => {
  const fragile = new Fragile(['a']);
  const given = [{ slot: -1 }, { slot: 1.5 }, { group: 'other' }, { forced: true } as Partial<SkipOptions>, {}];
  const codes = await Promise.all(given.map((options) => fragile.skip('a', options)));
  expect(codes).toEqual(['BAD_OPTION', 'BAD_OPTION', 'UNKNOWN_GROUP', 'BAD_OPTION', 'NOT_QUARANTINED']);
});
