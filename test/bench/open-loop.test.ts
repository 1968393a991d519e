import { expect, test } from 'vitest';
import { openLoop, pooled } from './src/pauses/open-loop.js';

test('a pause of the caller counts for every write that was due during it', async () => {
  let writes = 0;
  const { p50ms, failed } = await openLoop({ keys: 5, perSecond: 1000, seconds: 0.05 }, async () => {
    if (++writes === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 80);
    if (writes > 47) throw new Error('refused');
  });
  expect([writes, failed]).toEqual([50, 3]);
  expect(p50ms).toBeGreaterThan(50);
});

test('a pool gives each connection one write at a time, in order, also after a failure', async () => {
  const started: string[] = [];
  const finish: ((result: Promise<void>) => void)[] = [];
  const put = (key: string) => new Promise<void>((resolve) => started.push(key) && finish.push(resolve));
  const write = pooled([{ put }, { put }]);
  const [first] = ['a', 'b', 'c', 'd'].map(write);
  expect(started).toEqual(['a', 'b']);
  finish[0]!(Promise.reject(new Error('refused')));
  await expect(first).rejects.toThrow('refused');
  expect(started).toEqual(['a', 'b', 'c']);
});
