import { expect, test } from 'vitest';
import { ConnectionMonitor } from '../../packages/transport-zmq/src/connection-monitor.js';

/** Returns the number of ping intervals after which the connection counts as dead, up to 100. */
const beatsOf = (monitor: ConnectionMonitor, sent: number): number => {
  for (let beats = 1; beats < 100; beats++) if (!monitor.heartbeat(sent)) return beats;
  return 100;
};

const answering = (): ConnectionMonitor => {
  const monitor = new ConnectionMonitor(1_000);
  monitor.reset(0);
  monitor.onPong(0);
  return monitor;
};

test('a peer that stops answering pings counts as dead after eight intervals', () => {
  expect(beatsOf(answering(), 1_000)).toBe(8);
});

test('a peer that has never answered a ping stays connected, because it may lack a connection for its answers', () => {
  const monitor = new ConnectionMonitor(1_000);
  monitor.reset(0);
  expect(beatsOf(monitor, 0)).toBe(100);
  const replaced = answering();
  replaced.reset(0);
  expect(beatsOf(replaced, 0)).toBe(100);
});

test('the time that sent data may need on a slow link does not count as silence', () => {
  // 16 MiB at 64 KiB a second: 256 s, and a beat is 5 s.
  expect(beatsOf(answering(), 16 * 1024 * 1024)).toBeGreaterThan(6 + 256 / 5);
});
