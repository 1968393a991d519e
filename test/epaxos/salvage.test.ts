import { ConfigurationError } from '@synod/core';
import type { RecoveredGroupData } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { StateSalvage } from '../../packages/epaxos/src/offline-state-recovery.js';
import { utf8 } from '../core/synod/scripted-roles.js';
import { Schedule } from './schedule.js';

/** What was executed, in order. */
const machine = () => {
  let done: string[] = [];
  return {
    codecs: { command: { encode: (text: unknown) => utf8.encode(String(text)), decode: utf8.decode } },
    apply: (command: unknown) => done.push(String(command)),
    query: () => done,
    snapshot: () => [utf8.encode(JSON.stringify(done))],
    restore: ([piece]: Iterable<Uint8Array>) => {
      done = JSON.parse(utf8.decode(piece as Uint8Array)) as string[];
    },
  };
};

const read = (remains: RecoveredGroupData) => {
  const salvage = new StateSalvage(machine());
  salvage.add(remains);
  return salvage.finish();
};

test.each([
  ['its log alone', 1000],
  ['a snapshot and what came since', 2],
])('what a node has executed is read from %s, and what it does not know to be decided is counted', (_, snapshot) => {
  const s = new Schedule('A,B,C', { snapshot });
  for (const command of ['x', 'y', 'z']) s.submit('A', command).deliverAll();
  s.submit('A', 'open');
  const left = s.left('A');
  const { query, next, leftOut } = read(left);
  expect([query(undefined), next, leftOut]).toEqual([['x', 'y', 'z'], 3, 1]);
});

test('the data of several nodes are not put together', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').deliverAll();
  const salvage = new StateSalvage(machine());
  salvage.add(s.left('A'));
  expect(() => salvage.add(s.left('B'))).toThrow(ConfigurationError);
});

test('a node that has begun nothing holds nothing', () => {
  expect(read({ node: 'A', roles: new Map() })).toMatchObject({ next: 0, leftOut: 0 });
});
