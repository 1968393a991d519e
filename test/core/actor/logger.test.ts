import { clock, group, LOGGER, type Logger, logger as logTo, meter, multiPaxos, random, service, silentLogger, state } from '@synod/core';
import pino from 'pino';
import { expect, onTestFinished, test, vi } from 'vitest';
import { consoleLogger } from '../../../packages/core/src/actor/logger.js';
import { counters } from '../../support/counters.js';
import { settingsFor } from '../../support/legacy-format.js';
import { constantPart } from '../../support/part.js';
import { startSingleNode } from '../../support/virtual-cluster.js';

/** Runs a single node with this logger until it has committed a command. */
const leadWith = async (logger: Logger): Promise<void> => {
  const logs = constantPart(LOGGER, logger);
  const node = await startSingleNode(counters, logs);
  await node.of(counters).submit({ add: 1 });
  await node.stop();
};

test('a pino logger needs no adapter, and receives details as fields', async () => {
  const lines: string[] = [];
  await leadWith(pino({ level: 'debug' }, { write: (line: string) => void lines.push(line) }));
  expect(lines.map((line) => JSON.parse(line))).toContainEqual(expect.objectContaining({ msg: 'leading', group: 'counters', level: 30 }));
});

test('a console-style logger receives the message first', async () => {
  const calls: unknown[][] = [];
  const write = (...words: unknown[]): void => void calls.push(words);
  await leadWith({ ...consoleLogger('a'), debug: write, info: write, warn: write, error: write });
  expect(calls).toContainEqual(['leading', { group: 'counters', ballot: expect.any(String) }]);
});

test('a caller cannot inject log lines, with a custom logger or the default one', async () => {
  const lines: string[] = [];
  const write = (message: string): void => void lines.push(message);
  const refuse = (_: object, name: string): never => {
    throw new Error(`there is no ${name}`);
  };
  for (const logger of [{ debug: write, info: write, warn: write, error: write }, consoleLogger('a')]) {
    const console = vi.spyOn(globalThis.console, 'warn').mockImplementation(write);
    onTestFinished(() => console.mockRestore());
    const logs = constantPart(LOGGER, logger);
    const shop = group('shop', multiPaxos(settingsFor(9)), state({ initial: {}, apply: refuse, read: () => 0 }));
    const node = await startSingleNode(shop, logs);
    await expect(node.of(shop).submit('tea\nnode b: \x1b[31mleads')).rejects.toMatchObject({ code: 'COMMAND_THREW' });
  }
  const reported = lines.filter((line) => line.includes('no tea'));
  expect(reported).toHaveLength(2);
  for (const line of reported) expect(line).toMatch(/^[\x20-\x7e]+$/);
});

test('a service sees the custom properties of a logger, even a frozen one', async () => {
  const logger = Object.freeze({ ...silentLogger, tag: 'shop' });
  const found: unknown[] = [];
  const inspecting = service((_, given) => ({ start: async () => void found.push((given as typeof logger).tag), stop: async () => {} }));
  const logs = constantPart(LOGGER, logger);

  const node = await startSingleNode(counters, logs, inspecting);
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
  const source = random(() => {
    drawn.push(0.5);
    return 0.5;
  });
  const tick = state({ initial: { last: 0 }, apply: (value, _: 'tick', { time }) => (value.last = time), read: (value) => value.last });
  const ticks = group('ticks', multiPaxos(), tick);
  const node = await startSingleNode(
    ticks,
    source,
    clock(() => 1_000_000),
  );
  // Log time starts at the reading of the clock, and then advances by itself.
  expect(Math.floor((await node.of(ticks).submit('tick')) / 1_000_000)).toBe(1);
  await node.stop();
  expect(drawn).not.toHaveLength(0);
});
