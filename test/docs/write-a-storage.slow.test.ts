import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { storageSuite } from '@synod/core/testing';
import { describe, expect, it, test } from 'vitest';
import { oneFileStorage } from '../../examples/custom-storage/src/one-file-storage.js';
import { oneFileStorages } from '../../examples/custom-storage/src/place.js';
import { counters } from '../support/counters.js';

storageSuite({ describe, it }, oneFileStorages);

test('a node keeps its state in one file across restarts', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'synod-one-file-'));
  for (let run = 1; run <= 3; run++) {
    const cluster = colocated(['a']);
    const node = await startNode({ self: 'a', cluster }, memoryTransport(new MemoryNetwork()), oneFileStorage({ directory }), counters);
    expect(await node.of(counters).submit({ add: 2 }, { deadline: 60_000 })).toBe(2 * run);
    await node.stop();
  }
  rmSync(directory, { recursive: true });
});
