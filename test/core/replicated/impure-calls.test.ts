// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are the source code of commands.
import { randomUUID } from 'node:crypto';
import { replicated, silentLogger } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { expect, test } from 'vitest';
import { impureCallWarnings } from '../../../packages/core/src/replicated/impure-calls.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

const callIn = (body: string): string | undefined =>
  impureCallWarnings({ add: new Function('value', 'given', 'context', body) })[0]?.match(/calls (.*?)\(\)/)?.[1];

test.each([
  ['value.id = crypto.randomUUID()', 'randomUUID'],
  ['value.id = (0, import_crypto.randomUUID)()', 'randomUUID'],
  ['value.id = given ?? nanoid(8)', 'nanoid'],
  ['value.id = uuidv4()', 'uuidv4'],
  ['value.url = `https://shop/${randomBytes(4)}`', 'randomBytes'],
  ["value.note = `it's ${Date.now()}, isn't it`", 'Date.now'],
  ['shuffle(value.cards, Math.random)', 'Math.random'],
  ['console.log(given); value.at = performance.now()', 'performance.now'],
  ['value.at = new Date().toISOString()', 'new Date'],
  ['value.at = +new Date;', 'new Date'],
  ['value.at = Temporal.Now.instant()', 'Temporal.Now.instant'],
])('the scan finds the call in %s', (body, call) => expect(callIn(body)).toBe(call));

test.each([
  'value.at = new Date(context.time)',
  "value.at = new Date('2031-05-06')",
  'value.at = new DateRange()',
  'value.die = randomInt(context.random, 6)',
  'value.id = given.uuid',
  '// Not Date.now()\n/* or Math.random() */',
  'value.hint = "Math.random()" + `Date.now() ${given}`',
  'console.log(Date.now(), given)',
])('the scan accepts %j', (body) => expect(callIn(body)).toBeUndefined());

let runs = 0;
const todos = replicated({
  name: 'todos',
  initial: { ids: [] as string[] },
  commands: { add: ({ ids }) => ids.push(randomUUID()) + runs++, uuid: ({ ids }) => ids[0] },
  reads: { age: () => Date.now() },
});
const WARNING = /commands\.add calls randomUUID\(\).*argument.*"time" and "random"/;

const warningsOf = (value: Parameters<typeof testValue>[0]): string[] => {
  const warnings: string[] = [];
  testValue(value, { logger: { ...silentLogger, warn: (message) => warnings.push(message) } });
  return warnings;
};

test('every node and testValue warn once, and run no command', () => {
  const cluster = new VirtualCluster({ parts: [todos] }).startAll().run(2000);
  expect([...cluster.log, ...warningsOf(todos)]).toEqual(new Array(4).fill(expect.stringMatching(WARNING)));
  expect(runs).toBe(0);
});

test('a later version warns once about an inherited command, and not about a corrected one', () => {
  expect(warningsOf(todos.next({}).next({}))).toEqual([expect.stringMatching(WARNING)]);
  expect(warningsOf(todos.next({ commands: { add: ({ ids }, id: string) => ids.push(id) } }))).toEqual([]);
});
