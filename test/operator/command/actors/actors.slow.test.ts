import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type LogClient, memoryStorage, memoryTransport } from '@synod/core';
import { type ActorError, actorContext, DurableActor, durableActors, FinalError, history } from '@synod/durable-actors';
import { encryptedStream } from '@synod/encryption';
import { operator } from '@synod/operator';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ActorStore } from '../../../../packages/durable-actors/src/store/actor-store.js';
import { run } from '../../../../packages/operator/src/command/run-cli.js';
import { CliError, EXIT } from '../../../../packages/operator/src/view/cli-error.js';
import { shrinkLimits } from '../../../durable-actors/store/shrink-limits.js';
import { directory } from '../../../support/machine.js';
import { RealTimeNodes } from '../../../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../../../support/single-node.js';

const TOKEN = 'token-of-the-test';
const HOUR_MS = 3_600_000;
/** An escape sequence, a line break, a C1 control character and a change of the text's direction. */
const UNSAFE_TEXT = 'x\u001b[2J\n\u009b\u202e';
const POLL = { timeout: 30_000, interval: 20 };

class Order extends DurableActor {
  state = { value: null as unknown, isFixed: false, log: [] as unknown[] };
  readonly events = history<unknown>(this, 'events', { maxAge: HOUR_MS });
  readonly ctx = actorContext(this);

  set(value: unknown) {
    this.state.value = value;
    this.events.append(value);
  }
  fix() {
    this.state.isFixed = true;
  }
  pay(amounts: number[], maxAttempts: number) {
    for (const amount of amounts) this.ctx.send({ maxAttempts }).charge(amount);
  }
  charge(amount: number) {
    if (!this.state.isFixed) throw new Error(`declined ${UNSAFE_TEXT}`);
    this.state.log.push(amount);
  }
  remind() {
    this.after(HOUR_MS, { name: 'reminder' }).fix();
  }
  begin() {
    this.remind();
    this.ctx.startTask('ship', { onError: 'failed' }).wait();
  }
  async wait() {
    const { signal } = this;
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    throw new FinalError('aborted');
  }
  failed(error: ActorError) {
    this.state.log.push(error.code);
  }
}

class Refund extends Order {}

/** Starts nodes with operator ports, and returns functions that run `synod` against them. */
const cluster = async ({ ids = ['a'], hasToken = true, storeVersion = 4 } = {}) => {
  const part = durableActors({
    actors: { Order, Refund },
    minBackoff: HOUR_MS,
    maxBackoff: HOUR_MS,
    drainTimeout: 0,
    turnTimeout: HOUR_MS,
  });
  const urls: string[] = [];
  const port = () => operator({ listen: '127.0.0.1:0', listening: (url) => void urls.push(url), ...(hasToken && { token: TOKEN }) });
  const nodes = new RealTimeNodes({ ids, parts: (_, network) => [memoryTransport(network), memoryStorage(), part, port()] });
  await nodes.startAll();
  const node = nodes.node('a');
  const actors = node.of(part);
  await expect.poll(() => node.status().groups.actors?.durableActors, POLL).toMatchObject({ storeVersion });
  const synod = async (args: readonly string[], env: NodeJS.ProcessEnv = {}) => {
    const [out, errors]: [string[], string[]] = [[], []];
    const confirm = (question: string) => Promise.reject(new CliError(EXIT.failure, question, 'NOT_CONFIRMED'));
    const streams = { print: (line: string) => void out.push(line), printError: (line: string) => void errors.push(line), confirm };
    const exit = await run(args, { SYNOD_AT: urls.join(), SYNOD_TOKEN: TOKEN, ...env }, streams);
    return { exit, out: out.join('\n'), errors: errors.join('\n') };
  };
  const json = async (...args: readonly string[]) => JSON.parse((await synod(['actors', ...args, '--json'])).out);
  const codeOf = async (...args: readonly string[]): Promise<unknown> => (await json(...args)).error?.code;
  const logOf = async (key: string) => (await actors.Order.state(key))?.log;
  return { nodes, node, part, actors, order: (key: string) => actors.Order(key, LONG_DEADLINE), synod, json, codeOf, logOf, url: urls[0] };
};

const expectSafeForTerminal = (text: string): void => {
  expect(text).toContain('x\\u001b[2J\\n\\u009b\\u202e');
  expect(text.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u);
};

test('the overview and show describe the turns of all nodes, and a timer and a task can be cancelled', async () => {
  const { order, synod, json, codeOf, logOf } = await cluster({ ids: ['a', 'b', 'c'] });
  await order('o-1').set(UNSAFE_TEXT);
  await order('o-1').begin();
  order('o-2')
    .wait()
    .catch(() => {});
  await expect.poll(async () => (await json()).turns.length, POLL).toBe(2);
  expect(await json()).toMatchObject({
    classes: [{ class: 'Order', actors: 1, messages: 0, timers: 2, tasks: 1, deadLetters: 0 }, { actors: 0 }],
    waiting: { total: 0 },
    unqueriedNodes: [],
  });
  expect((await synod(['actors'])).out).toMatch(/Oldest running turns\n.*\n +Order o-2 +wait +turn +[abc] /);
  const running = await json('show', 'Order', 'o-2');
  expect(running.turns).toMatchObject([{ method: 'wait', isTask: false, node: running.claimedBy }]);
  expect(await json('show', 'Order', 'o-1')).toMatchObject({
    state: { value: UNSAFE_TEXT },
    owner: expect.stringMatching(/^[abc]$/),
    histories: [{ name: 'events', first: 0, next: 1 }],
    tasks: { items: [{ class: 'Order', key: 'o-1', name: 'ship', status: 'running' }] },
    turns: [{ class: 'Order', key: 'o-1', isTask: true }],
  });
  const { out } = await synod(['actors', 'show', 'Order', 'o-1']);
  expectSafeForTerminal(out);
  for (const kind of ['internal timer of history events', 'timer reminder', 'task ship']) expect(out).toContain(kind);

  expect(await codeOf('cancel', 'Order', 'o-1', 'events', '--yes')).toBe('CANNOT_AMEND');
  expect(await codeOf('retry', 'Order', 'o-1', 'reminder')).toBe('CANNOT_AMEND');
  expect(await codeOf('cancel', 'Order', 'o-1', 'reminder')).toBe('NOT_CONFIRMED');
  for (const name of ['reminder', 'ship'])
    expect(await json('cancel', 'Order', 'o-1', name, '--yes')).toMatchObject({ cancelled: { name } });
  expect(await codeOf('cancel', 'Order', 'o-1', 'reminder', '--yes')).toBe('NOT_STORED');
  await expect.poll(() => logOf('o-1'), POLL).toEqual(['DISCARDED']);
  await expect.poll(() => json('show', 'Order', 'o-1'), POLL).toMatchObject({ turns: [], tasks: { total: 0 }, timers: { total: 1 } });
});

test('cancelling a task twice by name keeps its waiting callback', async () => {
  const { order, json, codeOf } = await cluster();
  await order('o-1').begin();
  order('o-1')
    .wait()
    .catch(() => {});
  await expect.poll(async () => (await json()).turns.length, POLL).toBe(2);
  expect(await json('cancel', 'Order', 'o-1', 'ship', '--yes')).toMatchObject({ cancelled: { name: 'ship' } });
  expect(await codeOf('cancel', 'Order', 'o-1', 'ship', '--yes')).toBe('NOT_STORED');
  expect(await json()).toMatchObject({ classes: [{ class: 'Order', messages: 1, tasks: 0 }, {}] });
});

test('a message between attempts is listed with its error, and can be retried or discarded', async () => {
  const { order, json, logOf } = await cluster();
  await order('o-1').pay([1, 2, 3], 5);
  const retrying = async () => (await json()).retrying.items[0];
  await expect.poll(retrying, POLL).toMatchObject({ args: [1], failures: 1 });
  expect(await json()).toMatchObject({ waiting: { total: 2 } });
  expect(await json('show', 'Order', 'o-1')).toMatchObject({ inbox: { total: 3 }, lastError: { code: 'METHOD_THREW' } });

  await json('discard', 'Order', 'o-1', (await retrying()).id, '--yes');
  await expect.poll(retrying, POLL).toMatchObject({ args: [2] });
  await order('o-1').fix();
  await json('retry', 'Order', 'o-1', (await retrying()).id);
  await expect.poll(() => logOf('o-1'), POLL).toEqual([2, 3]);
});

test('dead letters are reported by why, and are listed, discarded and retried in order', async () => {
  const { actors, order, synod, json, codeOf, logOf } = await cluster();
  const amounts = Array.from({ length: 120 }, (_, i) => i);
  await order(UNSAFE_TEXT).pay(amounts, 1);
  await expect.poll(async () => (await actors.stats()).deadLetters, POLL).toBe(120);
  expect(await synod(['why'])).toMatchObject({ exit: 1, out: expect.stringContaining('Group actors has 120 dead letters') });
  expect((await synod(['status'])).out).toContain('actors: 0 messages in inboxes, 120 dead letters');

  const [{ id, ...newest }] = (await json('dead-letters')).items;
  expect(newest).toMatchObject({ class: 'Order', key: UNSAFE_TEXT, method: 'charge', args: [119], status: 'dead' });
  for (const args of [[], [id], ['--json']]) expectSafeForTerminal((await synod(['actors', 'dead-letters', ...args])).out);
  for (const args of [
    ['discard', id],
    ['discard', '--all'],
    ['retry', '--all'],
  ])
    expect(await codeOf('dead-letters', ...args)).toBe('NOT_CONFIRMED');
  expect(await json('dead-letters', 'discard', id, '--yes')).toEqual({ discarded: [id] });
  expect(await codeOf('dead-letters', 'retry', id)).toBe('NOT_STORED');

  await order(UNSAFE_TEXT).fix();
  expect((await synod(['actors', 'dead-letters', 'retry', '--all', '--yes'])).out).toBe('retried 119 dead letters');
  await expect.poll(() => logOf(UNSAFE_TEXT), POLL).toEqual(amounts.slice(0, -1));
  expect((await synod(['actors', 'dead-letters'])).out).toBe('Dead letters: none');
});

test('dead letters can be selected by class', async () => {
  const { actors, order, json, codeOf } = await cluster();
  await order('o-1').pay([1, 2], 1);
  await actors.Refund('r-1').pay([3], 1);
  await expect.poll(async () => (await actors.stats()).deadLetters, POLL).toBe(3);
  const { total, items } = await json('dead-letters', '--class', 'Refund');
  expect([total, items]).toMatchObject([1, [{ class: 'Refund', args: [3] }]]);
  expect(await codeOf('dead-letters', 'discard', items[0].id, '--class', 'Order', '--yes')).toBe('NOT_STORED');
  expect((await json('dead-letters', 'discard', '--all', '--class', 'Order', '--yes')).discarded).toHaveLength(2);
  expect((await json('dead-letters')).items).toMatchObject([{ class: 'Refund' }]);
});

test('keys and histories are printed across pages', async () => {
  shrinkLimits({ entriesPerAnswer: 3, bytesPerAnswer: 30 });
  const { order, synod, codeOf } = await cluster();
  const linesOf = async (...args: string[]) => (await synod(['actors', ...args, '--json'])).out.split('\n').map((line) => JSON.parse(line));
  const keys = ['', UNSAFE_TEXT, '語'.repeat(8192), '\ud800'.repeat(40), ...Array.from({ length: 12 }, (_, i) => `o-${i}`)];
  for (const key of keys) await order(key).fix();
  expect((await linesOf('keys', 'Order')).sort()).toEqual(keys.sort());
  expectSafeForTerminal((await synod(['actors', 'keys', 'Order'])).out);
  expect(await synod(['actors', 'keys', 'Refund'])).toMatchObject({ exit: 0, out: '' });

  const values = [UNSAFE_TEXT, 1, 2, 3, 4, 5, 6, 7];
  for (const value of values) await order('o-1').set(value);
  expect(await linesOf('history', 'Order', 'o-1', 'events')).toMatchObject(values.map((entry, number) => ({ number, entry })));
  expect(await linesOf('history', 'Order', 'o-1', 'events', '--last', '4')).toMatchObject([4, 5, 6, 7].map((entry) => ({ entry })));
  expectSafeForTerminal((await synod(['actors', 'history', 'Order', 'o-1', 'events'])).out);
  expect([await codeOf('keys', 'Odrer'), await codeOf('history', 'Order', 'o-1', 'evnts')]).toEqual(['NOT_STORED', 'NOT_STORED']);
  expect((await synod(['actors', 'keys', 'Odrer'])).exit).toBe(2);
});

test('an actor is deleted after a confirmation, even if the code no longer has its class', async () => {
  const { node, part, actors, order, json, codeOf } = await cluster();
  const base = { writer: 0, revision: 0 };
  const operations = [{ kind: 'commit', actor: 'Retired/x', base, writer: 7, outcome: 'r', state: '0:{}' }];
  await (node.of(part.innerGroup) as LogClient<unknown, unknown>).submit({ maxInboxMessages: 9, maxStoredBytes: 9999, operations });
  await order('o-1').begin();
  await order('o-1').pay([1], 5);
  expect([await codeOf('delete', 'Order', 'o-1'), await codeOf('delete', 'Order', 'o-2', '--yes')]).toEqual([
    'NOT_CONFIRMED',
    'NOT_STORED',
  ]);
  expect(await json('delete', 'Order', 'o-1', '--yes')).toEqual({ deleted: { class: 'Order', key: 'o-1' } });
  expect(await json('keys', 'Retired')).toBe('x');
  await json('delete', 'Retired', 'x', '--yes');
  expect(await actors.stats()).toMatchObject({ actors: 0, timers: 0, messages: 0 });
});

test('an export has every kind of record, and is the same from the cluster and from plain and encrypted backups', async () => {
  const { node, actors, order, synod, json } = await cluster();
  await order('o-1').set(new Map([[1n, UNSAFE_TEXT]]));
  await order('o-1').begin();
  await order('o-2').pay([1], 1);
  await order('o-3').pay([2], 5);
  await order('deleted').fix();
  await actors.Order.delete('deleted');
  await expect.poll(() => json(), POLL).toMatchObject({ classes: [{ deadLetters: 1 }, {}], retrying: { total: 1 } });
  const [plain, encrypted] = [join(await directory(), 'plain'), join(await directory(), 'encrypted')];
  const key = randomBytes(32);
  await writeFile(plain, node.backup());
  await writeFile(encrypted, encryptedStream(node.backup(), { current: 'first', keys: { first: key } }));
  const exported = async (args: readonly string[], env?: NodeJS.ProcessEnv) => {
    const { exit, out } = await synod(['actors', 'export', ...args], env);
    expect(exit).toBe(0);
    expectSafeForTerminal(out);
    const [header, ...records] = out.split('\n').map((line) => JSON.parse(line));
    expect(header).toMatchObject({ type: 'group', group: 'actors', format: 1 });
    return records;
  };

  const records = await exported([]);
  const ofType = (type: string) => records.filter((record) => record.type === type);
  const value = { $map: [[{ $bigint: '1' }, UNSAFE_TEXT]] };
  expect(ofType('actor').find((actor) => actor.key === 'o-1')).toMatchObject({ class: 'Order', state: { value } });
  expect(ofType('actor').map((actor) => actor.key)).not.toContain('deleted');
  expect(ofType('history')).toMatchObject([{ key: 'o-1', history: 'events', first: 0, next: 1 }]);
  expect(ofType('entry')).toMatchObject([{ key: 'o-1', number: 0, entry: value }]);
  expect(ofType('timer')).toMatchObject([{ key: 'o-1' }, { key: 'o-1', name: 'reminder', status: 'scheduled' }]);
  expect(ofType('task')).toMatchObject([{ class: 'Order', key: 'o-1', name: 'ship', callbacks: { onError: 'failed' } }]);
  expect(ofType('message')).toMatchObject([{ key: 'o-3', args: [2], status: 'retrying' }]);
  expect(ofType('deadLetter')).toMatchObject([{ key: 'o-2', args: [1] }]);
  expect(records.at(-1)).toEqual({ type: 'end', records: records.length });
  expect(await exported(['--from', plain])).toEqual(records);
  expect(await exported(['--from', encrypted], { SYNOD_KEY: key.toString('base64') })).toEqual(records);

  expect((await json('export', '--from', encrypted)).error.code).toBe('UNKNOWN_KEY');
  expect((await json('export', '--from', `${plain}.missing`)).error.code).toBe('ENOENT');
  expect((await json('export', '--from', plain, '--group', 'other')).error.code).toBe('UNKNOWN_GROUP');
  await writeFile(plain, (await readFile(plain)).subarray(0, -1));
  const truncated = await synod(['actors', 'export', '--from', plain]);
  expect(truncated.exit).toBe(1);
  expect(truncated.out).not.toContain('"type":"end"');
});

test('the commands reject wrong arguments and a wrong token', async () => {
  const { synod, codeOf, url } = await cluster();
  for (const args of [
    ['shwo'],
    ['show', 'Order'],
    ['cancel', 'Order', 'o'],
    ['keys'],
    ['delete', 'Order'],
    ['history', 'Order', 'o', 'events', '--last', 'ten'],
    ['dead-letters', 'retry'],
    ['dead-letters', 'retry', 'x', '--all'],
  ])
    expect(await codeOf(...args)).toBe('CALLED_WRONGLY');
  expect(await codeOf('show', 'Order', 'absent')).toBe('NOT_STORED');
  expect(await codeOf('show', 'Order/o-1', 'x')).toBe('BAD_OPTION');
  expect(await codeOf('--group', 'other')).toBe('UNKNOWN_GROUP');
  expect((await synod(['actors', 'show', '--help'])).out).toMatch(/^synod actors show CLASS KEY/);
  for (const args of [[], ['export']]) expect(await codeOf(...args, '--token', 'another-token')).toBe('NOT_ALLOWED');
  for (const route of ['', '/turns', '/show', '/dead-letters']) expect((await fetch(`${url}/actors${route}`)).status).toBe(401);
  for (const route of ['/amend', '/amend-dead-letters'])
    expect((await fetch(`${url}/actors${route}`, { method: 'POST' })).status).toBe(401);
});

test('the command finds the token of a node that was given none', async () => {
  const { synod } = await cluster({ hasToken: false });
  expect(await synod(['actors', 'dead-letters'])).toMatchObject({ exit: 0 });
  expect(await synod(['actors', 'export'])).toMatchObject({ exit: 0 });
});

test('a node without a quorum shows its own replica with a warning, and changes nothing', async () => {
  const { nodes, order, synod, codeOf } = await cluster({ ids: ['a', 'b'] });
  await order('o-1').remind();
  await expect.poll(() => nodes.node('a').status().groups.actors?.durableActors, POLL).toMatchObject({ timers: 1 });
  await nodes.stop('b');
  const [{ out }, code] = await Promise.all([
    synod(['actors', 'show', 'Order', 'o-1']),
    codeOf('cancel', 'Order', 'o-1', 'reminder', '--yes'),
  ]);
  for (const text of ['timer reminder', 'may be out of date', 'The turns that run on b are not shown']) expect(out).toContain(text);
  expect(code).toBe('UNAVAILABLE');
});

test('a store of version 1 can be inspected and exported, and refuses to change a timer', async () => {
  const blocked = vi.spyOn(ActorStore.prototype, 'tryNewest').mockImplementation(() => {
    throw new Error('the test prevents the switch');
  });
  onTestFinished(() => blocked.mockRestore());
  const { actors, order, synod, json, codeOf } = await cluster({ storeVersion: 1 });
  // A store of version 1 learns the log time only from a command.
  await actors.deadLetters.discard('absent', LONG_DEADLINE);
  await order('o-1').remind();
  expect(await json('show', 'Order', 'o-1')).toMatchObject({ owner: 'a', timers: { total: 1 } });
  expect((await synod(['actors', 'export'])).out).toContain('"name":"reminder"');
  expect(await codeOf('cancel', 'Order', 'o-1', 'reminder', '--yes')).toBe('CANNOT_AMEND');
  for (const command of ['why', 'status']) expect((await synod([command])).out).toContain('has not switched to version 2');
});
