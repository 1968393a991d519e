import { expect, expectTypeOf, test, vi } from 'vitest';
import { type BuiltInEvent, type EventView, emitEvent, eventPolicyOf, logEvent } from '../../../packages/core/src/status/events.js';
import { namesInSources } from '../../docs/names.js';

test('a misspelled event or field fails to compile where it is emitted', () => {
  const effects = { notify: vi.fn() };
  const event = { event: 'stepped down', ballot: '2.b', reason: 'preempted' } as const;
  emitEvent(effects, { ...event, preemptedBy: 'c' });
  expect(effects.notify.mock.calls).toEqual([[{ ...event, preemptedBy: 'c' }]]);
  // @ts-expect-error: unknown name
  emitEvent(effects, { ...event, event: 'steped down' });
  // @ts-expect-error: missing field
  emitEvent(effects, { event: 'stepped down', ballot: '2.b' });
  // @ts-expect-error: misspelled optional field in a spread
  emitEvent(effects, { event: 'stepped down', ballot: '2.b', reason: 'preempted', ...(event.ballot.length > 0 && { premptedBy: 'c' }) });
});

test('the types through which events are read are closed', () => {
  expectTypeOf<string>().not.toExtend<keyof BuiltInEvent | BuiltInEvent['event']>();
  expectTypeOf<string>().not.toExtend<keyof EventView | EventView['event']>();
});

test('no package emits or destructures an event through the open types', () => {
  expect(namesInSources(/((?<!Atomics)\.notify\(.*)/g, '', ['packages/core/src/status/events.ts'])).toEqual([]);
  expect(namesInSources(/(\}: (?:NodeEvent|Notice)\b.*|events\$\.subscribe\(\s*\(\{.*)/g)).toEqual([]);
});

test('an event is logged at the level in the table', () => {
  const logger = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  logEvent(logger, 'replicas differ', 'a and b differ');
  logEvent(logger, 'leading', 'leading', { group: 'kv' });
  expect(logger.error.mock.calls).toEqual([['a and b differ']]);
  expect(logger.info.mock.calls).toEqual([['leading', { group: 'kv' }]]);
});

test('a custom event gets the default policy, even with the status of a transport', () => {
  expect(eventPolicyOf({ event: 'transport', status: 'dropped' })).toMatchObject({ isRepeating: true });
  expect(eventPolicyOf({ event: 'parcel', status: 'dropped' })).toEqual({});
});
