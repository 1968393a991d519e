import { colocated, RefusedError, replicated, SynodError, UnknownOutcomeError, watch$ } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { httpStatus } from '@synod/run';
import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { CALL_ERROR_CODES } from '../../../packages/core/src/replication/call-error-codes.js';
import { textOf } from '../../docs/blocks.js';
import { startSingleNode, VirtualCluster } from '../../support/virtual-cluster.js';

const codesIn = (text: string): string[] => [...text.matchAll(/`([A-Z][A-Z_]+)`/g)].map(([, code]) => code!);
const rowsOf = (text: string): string[][] => text.split('\n').flatMap((line) => (line.startsWith('| `') ? [line.split('|').slice(1)] : []));
const sectionOf = (page: string, heading: string): string => textOf(page).split(`\n## ${heading}\n`)[1]!.split('\n## ')[0]!;
const listedIn = (text: string): string[] => rowsOf(text).flatMap(([codes]) => codesIn(codes!));
const statusOfCode = (code: string): number => httpStatus(new SynodError(code, ''));

const ERRORS = 'docs/reference/errors.md';
const ALL_CODES = [...listedIn(textOf(ERRORS)), ...listedIn(sectionOf('packages/sqlite/README.md', 'Errors')), 'SQLITE_CONSTRAINT'];
const DOCUMENTED = new Map(
  rowsOf(sectionOf('docs/reference/calls.md', 'HTTP statuses')).flatMap(([codes, status]) =>
    codesIn(codes!).map((code) => [code, Number(status)] as const),
  ),
);

test('every code has the status that the manual gives it', () => {
  expect(ALL_CODES.length).toBeGreaterThan(150);
  expect(ALL_CODES).toEqual(expect.arrayContaining([...DOCUMENTED.keys()]));
  expect(ALL_CODES.map((code) => [code, statusOfCode(code)])).toEqual(ALL_CODES.map((code) => [code, DOCUMENTED.get(code) ?? 500]));
});

test('of the errors of a call, only bugs of the program give 500', () => {
  expect(CALL_ERROR_CODES.filter((code) => statusOfCode(code) === 500)).toEqual([
    'NONDETERMINISTIC_COMMAND',
    'COMMAND_REFUSED',
    'COMMAND_THREW',
    'NO_ENTRY_ROLE',
    'QUERY_FAILED',
    'RESULT_TOO_LARGE',
  ]);
});

test('no error after which the work may have run invites a retry', () => {
  const codes = [...listedIn(sectionOf(ERRORS, 'A call failed, but may have taken effect')), 'LEASE_LOST', 'NODE_STOPS', 'ASK_TIMEOUT'];
  expect(new Set(codes.map(statusOfCode))).toEqual(new Set([500, 504]));
  const cause = new RefusedError('OVERLOADED', '');
  expect(httpStatus(new UnknownOutcomeError('', () => undefined as never, { cause }))).toBe(504);
});

const fail = (code: unknown): never => {
  throw Object.assign(new Error('no\0SOLD_OUT'), { code });
};
const shop = replicated({
  name: 'shop',
  initial: { sold: 0 },
  commands: { buy: (_, code: unknown) => fail(code), sell: (value) => ++value.sold },
  reads: { price: (_, code: unknown) => fail(code) },
});
class Cart extends DurableActor {
  state = { items: 0 };
  buy(code: unknown): void {
    fail(code);
  }
  add(): number {
    return ++this.state.items;
  }
}
const carts = durableActors({ actors: { Cart } });

test.each([
  ['SOLD_OUT', 409],
  [7, 402],
  ['UNLISTED', 500],
  ['constructor', 500],
  [undefined, 500],
])('the code %s of a command, a read, a watch and a method gives %i', async (code, status) => {
  const node = await startSingleNode(shop, carts);
  const calls = [
    node.of(shop).buy(code),
    node.of(shop).price(code),
    firstValueFrom(watch$(node.of(shop), 'price', code)),
    node.of(carts).Cart('ada').buy(code),
  ];
  const statuses = calls.map((call) => call.catch((error) => httpStatus(error, { SOLD_OUT: 409, 7: 402 })));
  expect(await Promise.all(statuses)).toEqual([status, status, status, status]);
});

test('a retry on a node that has stopped leaves the outcome unknown', async () => {
  const cluster = new VirtualCluster({ topology: colocated(['a', 'b', 'c']), parts: [shop, carts] });
  for (const id of ['a', 'b', 'c']) cluster.start(id);
  const node = cluster.node('a');
  const call = () => [node.of(shop).sell(), node.of(carts).Cart('ada').add()];
  await cluster.settle(Promise.all(call()));
  cluster.isolate('a');
  const errors = await cluster.settle(Promise.all(call().map((each) => each.catch((error) => error))));
  expect(errors).toMatchObject([{ code: 'UNKNOWN_OUTCOME' }, { code: 'UNKNOWN_OUTCOME' }]);
  cluster.stop('a');
  const statusesOf = (calls: Promise<unknown>[]) => Promise.all(calls.map((each) => each.catch(httpStatus)));
  expect(await statusesOf(errors.map((error) => error.retry()))).toEqual([504, 504]);
  expect(await statusesOf(call())).toEqual([503, 503]);
});

test('a wrapper has the status of its cause, and any other value gives 500', () => {
  const wrapper = new Error('query failed', { cause: new SynodError('SQLITE_CONSTRAINT_UNIQUE', '') });
  expect([httpStatus(wrapper), httpStatus(wrapper, { SQLITE_CONSTRAINT: 400 })]).toEqual([409, 400]);
  const cycle = new Error('');
  cycle.cause = cycle;
  const others = [undefined, null, 'UNAVAILABLE', cycle, Object.assign(new Error(''), { code: 'UNAVAILABLE' })];
  expect(others.map((each) => httpStatus(each))).toEqual(others.map(() => 500));
});
