import { expect, test } from 'vitest';
import { outputOf } from './run-example.js';

test('the example prints the outcome of each of its scenarios', async () => {
  const lines = (await outputOf('register')).trimEnd().split('\n');
  const found: Readonly<Record<string, string>> = Object.fromEntries(lines.map((line) => line.split(/ {2,}/)));

  // All nodes change a key concurrently, and each acknowledged change is applied once.
  expect(found['three offices open friday at once; distinct versions returned']).toBe('1');
  expect(found['30 sales of one ticket each, of 20, at three offices at once']).toBe('10 REJECTED: sold out, 20 done');
  expect(found['tickets left, read at each office']).toBe('0,0,0');
  expect(found['two set another price, each if it is still the version they saw']).toBe('REJECTED,done');

  // A node that changes a key again needs no phase 1, but another node does.
  expect(found['sunday, first change at another office']).toMatch(/^phase 1 first/);
  expect(found['sunday, the next one there']).toBe('phase 2 only: one round trip (0 prepare, 3 accept)');
  expect(found['sunday, a change at the third office']).toMatch(/^phase 1 first/);

  // A refusal is distinguished from an unknown outcome, which a retry resolves.
  expect(found['a change at west, to which no promise comes back']).toBe('UNAVAILABLE: no quorum answered in time; nothing happened');
  expect(found['a change at west, to which no vote comes back']).toBe('unknown');
  const there = '{"left":10,"price":30}';
  expect(found['what north reads then']).toBe(there);
  expect(found['west retries to learn the outcome: nothing happens twice']).toBe(there);

  // A key that is deleted leaves nothing behind.
  expect(found['keys that acceptors keep once monday is deleted']).toBe('3,3,3');
  expect(found['what west reads then']).toBe('{"version":0}');
});
