import { Lifecycle } from '@synod/core/transport';
import { expect, test } from 'vitest';

test('stop aborts the signal of a pending open, and closes only after open has settled', async () => {
  const calls: string[] = [];
  let finish = () => {};
  const open = async (signal: AbortSignal) => {
    signal.addEventListener('abort', () => calls.push(`aborted, stopped: ${lifecycle.stopped}`));
    await new Promise<void>((resolve) => (finish = resolve));
    calls.push('opened');
  };
  const lifecycle: Lifecycle = new Lifecycle(open, async () => void calls.push('closed'));
  const ended = [lifecycle.start(), lifecycle.stop()];
  await new Promise(setImmediate);
  expect(calls).toEqual(['aborted, stopped: true']);
  finish();
  await Promise.all(ended);
  expect([calls, lifecycle.running]).toEqual([['aborted, stopped: true', 'opened', 'closed'], false]);
});

test('a stop from within open also waits for it', async () => {
  const calls: string[] = [];
  const open = async () => {
    void lifecycle.stop();
    await new Promise(setImmediate);
    calls.push('opened');
  };
  const lifecycle: Lifecycle = new Lifecycle(open, async () => void calls.push('closed'));
  await lifecycle.start();
  await lifecycle.stop();
  expect(calls).toEqual(['opened', 'closed']);
});

test('a failed open aborts its signal, and closes once', async () => {
  const abortedAtClose: (boolean | undefined)[] = [];
  let given: AbortSignal | undefined;
  const open = async (signal: AbortSignal) => {
    given = signal;
    throw new Error('no port');
  };
  const lifecycle = new Lifecycle(open, async () => void abortedAtClose.push(given?.aborted));
  await expect(lifecycle.start()).rejects.toThrow('no port');
  await lifecycle.stop();
  expect(abortedAtClose).toEqual([true]);
});
