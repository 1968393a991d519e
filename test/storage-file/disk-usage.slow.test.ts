import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { colocated, group, MemoryNetwork, memoryTransport, multiPaxos, startNode, state } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { expect, test } from 'vitest';

const SNAPSHOT = 64 << 10;
const LOG = 4 * SNAPSHOT;
const SEGMENT = 16 << 10;
const WRITES = 150;
const VALUE = 'x'.repeat(8 << 10);

const sizeOf = (directory: string): number =>
  readdirSync(directory).reduce((sum, name) => sum + (statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0), 0);

test('a node’s disk usage depends on the retained data, not on the total written', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-use-'));
  const values = group(
    'values',
    multiPaxos({ snapshot: { bytes: SNAPSHOT }, logBytes: LOG }),
    state({
      initial: {} as Record<string, string>,
      apply: (kept, { key, value }: { key: string; value: string }) => {
        kept[key] = value;
        return null;
      },
      read: (kept) => Object.keys(kept).length,
    }),
  );
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    fileStorage({ directory, segmentBytes: SEGMENT }),
    values,
  );
  try {
    for (let i = 0; i < WRITES; i++) await node.of(values).submit({ key: `key ${i % 4}`, value: VALUE }, { deadline: 120_000 });
    // The bound from DESIGN.md: three times the retained log, twice the state, and four segments.
    const maxBytes = 3 * (SNAPSHOT + LOG / 32) + 2 * 4 * VALUE.length + 4 * SEGMENT;
    expect(WRITES * VALUE.length).toBeGreaterThan(3 * maxBytes);
    // Obsolete files are deleted in the background.
    await expect.poll(() => sizeOf(directory)).toBeLessThan(maxBytes);
  } finally {
    await node.stop();
    rmSync(directory, { recursive: true });
  }
});
