import { ConfigurationError } from '@synod/core';
import type { RecoveredGroupData } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { StateSalvage } from '../../packages/epaxos/src/state-salvage.js';
import { utf8 } from '../core/consensus/synod/scripted-roles.js';
import { Schedule } from './schedule.js';

/** A state machine that lists the executed commands. */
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
  ['its log', 1000],
  ['a snapshot and the log after it', 2],
])('salvage restores the executed commands from %s, and counts the undecided instances', (_, snapshot) => {
  const s = new Schedule('A,B,C', { snapshot });
  for (const command of ['x', 'y', 'z']) s.submit('A', command).deliverAll();
  s.submit('A', 'open');
  const left = s.storedData('A');
  const { query, next, leftOut } = read(left);
  expect([query(undefined), next, leftOut]).toEqual([['x', 'y', 'z'], 3, 1]);
});

test('salvage refuses to merge the data of several nodes', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').deliverAll();
  const salvage = new StateSalvage(machine());
  salvage.add(s.storedData('A'));
  expect(() => salvage.add(s.storedData('B'))).toThrow(ConfigurationError);
});

test('salvage of a node without data yields an empty state', () => {
  expect(read({ node: 'A', roles: new Map() })).toMatchObject({ next: 0, leftOut: 0 });
});
