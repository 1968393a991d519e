import { entries, replicated, silentLogger, state } from '@synod/core';
import { ContainerModule } from 'inversify';
import { afterEach, expect, test, vi } from 'vitest';
import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import { LOGGER } from '../../../../packages/core/src/wiring/injection-tokens.js';
import { CURRENT } from '../../../support/current-release.js';
import { LogBuilder, ReplicaDriver } from '../../../support/replica-driver.js';

afterEach(() => void vi.unstubAllEnvs());

/** A replica that has executed one command in a log of that format. */
const started = (part: ContainerModule, format: number) => {
  const warnings: string[] = [];
  const logged = new ContainerModule((options) => {
    options.bind(LOGGER).toConstantValue({ ...silentLogger, warn: (message) => void warnings.push(message) });
    part.load(options);
  });
  const [driver, log] = [new ReplicaDriver(CURRENT, logged), new LogBuilder(CURRENT)];
  for (const entry of [log.barrier(format), log.open(), log.batch([0])]) driver.execute(entry);
  return { driver, log, warnings };
};

test.each([1, 6, 7])('format %i: a read that rarely writes never changes a large value', (format) => {
  vi.stubEnv('NODE_ENV', 'production');
  type Cart = { items: number };
  const carts = Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`cart ${i}`, { items: 0 }]));
  const asked = { writes: false };
  const read = (cart: Cart | undefined): number => (asked.writes ? ++(cart as Cart).items : (cart as Cart).items);
  for (const part of [
    state({ initial: carts, apply: () => 0, read: (value) => read(value['cart 0']) }),
    state({ initial: entries(carts), apply: () => 0, read: (value) => read(value.get('cart 0')) }),
  ]) {
    const { driver, warnings } = started(part, format);
    const answers = Array.from({ length: 32 }, (_, i) => {
      asked.writes = i === 30;
      return driver.query(0);
    });
    expect(answers.slice(29)).toEqual([0, 1, 0]);
    expect(warnings).toEqual([expect.stringContaining('changes the value that it reads')]);
  }
});

test('below format 7, a read finds objects that are not data as the command stored them', () => {
  const part = state({
    initial: { pattern: undefined as RegExp | undefined },
    apply: (value) => void (value.pattern = /^a/),
    read: ({ pattern }, text: string) => pattern?.test(text),
  });
  expect(started(part, 6).driver.query('ada')).toBe(true);
});

test.each([6, 7, NEWEST_FORMAT])('format %i: the trial refuses a migration that returns something that is not data', (format) => {
  const rules = { apply: () => 0, read: () => 0 };
  const first = state({ ...rules, initial: { users: ['ada'] } });
  const second = state({ ...rules, version: 2, before: first, migrate: ({ users }) => ({ names: users.values() }) });
  const third = state({ ...rules, version: 3, before: second, migrate: () => ({}) });
  for (const part of [second, third])
    expect(() => started(part, format).driver.replica.tryNewestVersion()).toThrow('value.names is an Array Iterator');

  if (format === NEWEST_FORMAT) {
    const { driver, log } = started(third, format);
    expect(() => driver.execute(log.barrier(format, 2))).toThrow('value.names is an Array Iterator');
    return;
  }
  // A log that has the switch already must still replay, and a later migration is judged by itself.
  const { driver, log, warnings } = started(third, format);
  expect(warnings).toEqual([]);
  driver.execute(log.barrier(format, 2));
  expect(warnings).toEqual([expect.stringContaining('it was dropped: value.names')]);
  driver.replica.tryNewestVersion();
  driver.execute(log.barrier(format, 3));
  expect(warnings).toHaveLength(1);
});

test.each([
  { format: 1, initial: { tags: new Set([1]) }, count: 1 },
  { format: 6, initial: { tags: [1] }, count: 0 },
  { format: 7, initial: { tags: new Set([1]) }, count: 0 },
])('format $format, $initial: a node warns if releases copied `initial` differently', ({ format, initial, count }) => {
  const { warnings } = started(state({ initial, apply: () => 0, read: () => 0, legacyInitial: true }), format);
  expect(warnings.filter((warning) => warning.includes('format below 7'))).toHaveLength(count);
});

test.each([
  { format: 6, options: { reads: {} }, isSet: true },
  { format: 6, options: { reads: {}, legacyInitial: true }, isSet: false },
  { format: 6, options: {}, isSet: false },
  { format: 6, options: { legacyInitial: false }, isSet: true },
  { format: NEWEST_FORMAT, options: {}, isSet: true },
  { format: NEWEST_FORMAT, options: { legacyInitial: true }, isSet: true },
])('format $format, $options: commands see a Set of `initial` as a Set: $isSet', ({ format, options, isSet }) => {
  const seen: boolean[] = [];
  const value = replicated({
    initial: { tags: new Set([1]) },
    commands: { look: ({ tags }) => seen.push(tags instanceof Set) },
    ...options,
  });
  const [driver, log] = [new ReplicaDriver(CURRENT, value.machine as never), new LogBuilder(CURRENT)];
  for (const entry of [log.barrier(format), log.open(), log.batch([['look']])]) driver.execute(entry);
  expect(seen).toEqual([isSet]);
});
