import { expect, test } from 'vitest';
import { ConnectionMonitor } from '../../packages/transport-zmq/src/ping-liveness-check.js';

/** How many beats it takes until the connection is given up; at most 100. */
const beatsOf = (pulse: ConnectionMonitor, sent: number): number => {
  for (let beats = 1; beats < 100; beats++) if (!pulse.beat(sent)) return beats;
  return 100;
};

const answering = (): ConnectionMonitor => {
  const pulse = new ConnectionMonitor(1_000);
  pulse.reset(0);
  pulse.onPong(0);
  return pulse;
};

test('a node that has answered and does so no more is given up', () => {
  expect(beatsOf(answering(), 1_000)).toBe(8);
});

test('a node that never answers is not given up: released versions do not', () => {
  const pulse = new ConnectionMonitor(1_000);
  pulse.reset(0);
  expect(beatsOf(pulse, 0)).toBe(100);
  const replaced = answering();
  replaced.reset(0);
  expect(beatsOf(replaced, 0)).toBe(100);
});

test('the time that sent data may need on a slow link does not count as silence', () => {
  // 16 MiB at 64 KiB a second: 256 s, and a beat is 5 s.
  expect(beatsOf(answering(), 16 * 1024 * 1024)).toBeGreaterThan(6 + 256 / 5);
});
