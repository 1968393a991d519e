import { colocated, logger, MemoryNetwork, memoryStorage, memoryTransport, silentLogger, startNode } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, onTestFinished, test } from 'vitest';

/** Longer than a host runs turns without a break. */
const BLOCK_MS = 30;
const KEYS = ['k1', 'k2', 'k3', 'k4'];

test('turns that block the thread let the event loop run between them, and keep their order', async () => {
  const events: string[] = [];
  class Report extends DurableActor {
    state = { runs: 0 };

    count() {
      return ++this.state.runs;
    }
    compute() {
      events.push(this.key);
      setImmediate(() => events.push('event loop'));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, BLOCK_MS);
      return ++this.state.runs;
    }
  }
  const part = durableActors({ actors: { Report } });
  const parts = [memoryTransport(new MemoryNetwork()), memoryStorage(), logger(silentLogger), part];
  const node = await startNode({ self: 'a', cluster: colocated(['a']) }, ...parts);
  onTestFinished(() => node.stop());
  const reportOf = (key: string) => node.of(part).Report(key, { deadline: 60_000 });
  for (const key of KEYS) await reportOf(key).count();

  expect(await Promise.all(KEYS.map((key) => reportOf(key).compute()))).toEqual([2, 2, 2, 2]);
  expect(events.filter((event) => event !== 'event loop')).toEqual(KEYS);
  expect(events.slice(0, events.indexOf('k4'))).toContain('event loop');
});
