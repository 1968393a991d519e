import {
  colocated,
  logger,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  replicated,
  silentLogger,
  startNode,
} from '@synod/core';
import { appliedTwice } from '@synod/core/simulation';
import { expect, onTestFinished, test } from 'vitest';

/** Mutable state outside the replicated state. */
let counted = 0;
const now = (): number => performance.now();

const startNotes = async (format = 12) => {
  const notes = replicated(
    {
      initial: { all: [] as unknown[] },
      commands: {
        add: (value, text: string) => value.all.push(text),
        stamp: (value) => value.all.push(++counted),
        collect: (value) => value.all.push(new Set([new Uint8Array([1])])),
        count: () => ++counted,
        captured: () => now(),
        now: () => Date.now(),
        day: () => new Date().toISOString().slice(0, 10),
        hour: () => Date().slice(0, 18),
        isDate: (value) => [new Date(5), ...value.all].map((each) => each instanceof Date && each.constructor === Date),
        sign: (value, bytes: Buffer) => value.all.push(bytes.toString('hex')),
      },
      reads: { all: (value) => value.all },
      protocol: multiPaxos({ format }),
    },
    appliedTwice(),
  );
  const logs = logger(silentLogger);
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    notes,
    logs,
  );
  onTestFinished(() => node.stop());
  return node.of(notes);
};

test('the determinism check accepts any drafted command, and does not repeat it', async () => {
  const client = await startNotes();
  const before = counted;
  expect([await client.count(), await client.count()]).toEqual([before + 1, before + 2]);
});

test('the determinism check rejects a nondeterministic command that every replica runs, and a deterministic one takes effect once', async () => {
  const client = await startNotes(11);
  expect(await client.add('one')).toBe(1);
  for (const name of ['stamp', 'count', 'captured'] as const) {
    const reason = new RegExp(`the command \\["${name}"\\] (answers|leaves) .* (when it is executed again|after a restart)`);
    await expect(client[name]()).rejects.toMatchObject({ code: 'COMMAND_THREW', message: expect.stringMatching(reason) });
  }
  for (const name of ['now', 'day', 'hour'] as const) expect(await client[name]()).toBeDefined();
  expect(Math.abs(Date.now() - performance.timeOrigin - performance.now())).toBeLessThan(60_000);
  expect(await client.isDate()).toEqual([true, false]);
  expect(await client.add('two')).toBe(2);
  expect(await client.collect()).toBe(3);
  expect(await client.sign(Buffer.from('a'))).toBe(4);
  expect(await client.all()).toMatchObject(['one', 'two', expect.anything(), '61']);
});
