import {
  clock,
  colocated,
  consoleLogger,
  group,
  LOGGER,
  type Logger,
  logger as logTo,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  meter,
  multiPaxos,
  random,
  service,
  silentLogger,
  startNode,
  state,
} from '@synod/core';
import pino from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LONG_DEADLINE } from '../../../support/single-node.js';
import { counters, part } from '../cluster.js';

/** Runs a node alone until it leads, with that logger. */
const leadWith = async (logger: Logger): Promise<void> => {
  const logs = part(({ bind }) => void bind(LOGGER).toConstantValue(logger));
  const handle = counters('a');
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    handle,
    logs,
  );
  await node.of(handle).submit({ add: 1 }, LONG_DEADLINE);
  await node.stop();
};

test('a pino logger needs no adapter, and receives details as fields', async () => {
  const lines: string[] = [];
  await leadWith(pino({ level: 'debug' }, { write: (line: string) => void lines.push(line) }));
  expect(lines.map((line) => JSON.parse(line))).toContainEqual(expect.objectContaining({ msg: 'leading', group: 'counters', level: 30 }));
});

test('a console-style logger receives the message first', async () => {
  const calls: unknown[][] = [];
  const say = (...words: unknown[]): void => void calls.push(words);
  await leadWith({ ...consoleLogger('a'), debug: say, info: say, warn: say, error: say });
  expect(calls).toContainEqual(['leading', { group: 'counters', ballot: expect.any(String) }]);
});

test('a caller cannot inject log lines, with a custom logger or the default one', async () => {
  const said: string[] = [];
  const say = (message: string): void => void said.push(message);
  const refuse = (_: object, name: string): never => {
    throw new Error(`there is no ${name}`);
  };
  for (const logger of [{ debug: say, info: say, warn: say, error: say }, undefined]) {
    const console = vi.spyOn(globalThis.console, 'warn').mockImplementation(say);
    onTestFinished(() => console.mockRestore());
    const logs = part(({ bind }) => void (logger && bind(LOGGER).toConstantValue(logger)));
    const shop = group('shop', multiPaxos(), state({ initial: {}, apply: refuse, query: () => 0 }));
    const node = await startNode(
      { self: 'a', cluster: colocated(['a']) },
      memoryTransport(new MemoryNetwork()),
      memoryStorage(),
      shop,
      logs,
    );
    await expect(node.of(shop).submit('tea\nnode b: \x1b[31mleads', LONG_DEADLINE)).rejects.toMatchObject({ code: 'COMMAND_THREW' });
  }
  const told = said.filter((line) => line.includes('no tea'));
  expect(told).toHaveLength(2);
  for (const line of told) expect(line).toMatch(/^[\x20-\x7e]+$/);
});

test('a service sees the custom properties of a logger, even a frozen one', async () => {
  const logger = Object.freeze({ ...silentLogger, tag: 'shop' });
  const found: unknown[] = [];
  const look = service((_, given) => ({ start: async () => void found.push((given as typeof logger).tag), stop: async () => {} }));
  const logs = part(({ bind }) => void bind(LOGGER).toConstantValue(logger));
  const cluster = colocated(['a']);
  const node = await startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), memoryStorage(), counters('a'), logs, look);
  await node.stop();
  expect(found).toEqual(['shop']);
});

test.each<[string, () => unknown, RegExp]>([
  ['logger', () => logTo(undefined as never), /logger\(…\) was given undefined without debug, info, warn, error/],
  ['clock', () => clock({} as never), /clock\(…\) was given object without now/],
  ['random', () => random(null as never), /random\(…\) was given null without uint32/],
  ['meter', () => meter({ duration: () => {} } as never), /meter\(…\) was given object without count/],
])('%s names the missing methods', (_, make, message) => {
  expect(make).toThrow(message);
});

test('the random source and the clock may be plain functions', async () => {
  const drawn: number[] = [];
  const chance = random(() => {
    drawn.push(0.5);
    return 0.5;
  });
  const tick = state({ initial: { last: 0 }, apply: (value, _: 'tick', { time }) => (value.last = time), query: (value) => value.last });
  const ticks = group('ticks', multiPaxos(), tick);
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    ticks,
    chance,
    clock(() => 1_000_000),
  );
  // Log time goes on from it by itself.
  expect(Math.floor((await node.of(ticks).submit('tick', LONG_DEADLINE)) / 1_000_000)).toBe(1);
  await node.stop();
  expect(drawn).not.toHaveLength(0);
});
