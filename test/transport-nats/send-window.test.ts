import { expect, onTestFinished, test, vi } from 'vitest';
import { SendWindow } from '../../packages/transport-nats/src/send-window.js';

const KIB = 1024;

/** Returns a sender that keeps its window full. `delayMs` returns the time until the latest `bytes` are confirmed. */
const saturated = (delayMs: (bytes: number) => number) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const sender = { sent: 0, requested: 0, confirmed: 0 };
  const fill = (): void => {
    for (let bytes = window.nextFragmentBytes(); bytes > 0; bytes = window.nextFragmentBytes()) {
      sender.sent += bytes;
      window.onSent(bytes);
    }
  };
  const confirm = async (): Promise<void> => {
    const [position, ms] = [sender.sent, delayMs(sender.sent - sender.requested)];
    sender.requested = position;
    await new Promise((resolve) => setTimeout(resolve, ms));
    sender.confirmed = position;
  };
  const window = new SendWindow({ queueMs: 100, confirm, onConfirmed: fill, onFailure: () => expect.unreachable() });
  fill();
  return { inFlightBytes: () => sender.sent - sender.confirmed };
};

test('the window opens for a receiver that is busy for 300 ms at a time', async () => {
  let requests = 0;
  const { inFlightBytes } = saturated(() => (requests++ === 0 ? 1 : 300 - (performance.now() % 300)));
  await vi.advanceTimersByTimeAsync(7 * 300);
  expect(inFlightBytes()).toBeGreaterThan(1024 * KIB);
});

test('the window shrinks when its link becomes slow', async () => {
  let [bytesPerMs, freeAt] = [12_500, 0];
  const { inFlightBytes } = saturated((bytes) => {
    freeAt = Math.max(freeAt, performance.now()) + bytes / bytesPerMs;
    return Math.ceil(freeAt - performance.now());
  });
  await vi.advanceTimersByTimeAsync(1000);
  expect(inFlightBytes()).toBeGreaterThan(1024 * KIB);
  bytesPerMs = 625;
  await vi.advanceTimersByTimeAsync(6000);
  expect(inFlightBytes() / bytesPerMs).toBeLessThan(150);
});
