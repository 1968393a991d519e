import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { replicated } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DataState } from '../../../../packages/core/src/replication/legacy/data-state.js';
import { LegacyExecutor } from '../../../../packages/core/src/replication/legacy/legacy-executor.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const SOURCES = fileURLToPath(new URL('../../../../packages/core/src', import.meta.url));

test('only legacy/ refers to the formats that changed the rules of execution', () => {
  // The others define the constants, export them, or check the product from outside.
  const mayRefer = /(^|\/)legacy\/|^replication\/log\/entry\.ts$|^consensus\/index\.ts$|^simulation\//;
  const files = readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts') && !mayRefer.test(file));
  const constants = /\b(EXACT|TRACKED|COMPLETE_CHECKSUM|THROWN_RESULT)_FORMAT\b/;
  expect(files.filter((file) => constants.test(readFileSync(join(SOURCES, file), 'utf8')))).toEqual([]);
});

test('a current group migrates a value that is too deep for the older rules, without running them', async () => {
  interface Link {
    next?: Link | undefined;
  }
  const spies = [
    vi.spyOn(LegacyExecutor.prototype, 'execute'),
    vi.spyOn(DataState.prototype, 'track'),
    vi.spyOn(DataState.prototype, 'settle'),
  ];
  onTestFinished(() => void vi.restoreAllMocks());
  const v1 = replicated({
    initial: {} as Link,
    commands: { grow: (head) => void (head.next = { next: head.next }) },
    reads: {
      length: (head) => {
        let length = 0;
        for (let link = head.next; link !== undefined; link = link.next) length++;
        return length;
      },
    },
  });
  const v2 = v1.next({ migrate: (head) => ({ next: head }) as Link });
  const cluster = new VirtualCluster().autoAdvance();
  const startAll = (part: typeof v1 | typeof v2) => Promise.all(['a', 'b', 'c'].map((id) => cluster.startAsync(id, { parts: [part] })));
  const before = await startAll(v1);
  await Promise.all(Array.from({ length: 1500 }, () => before[0]?.of(v1).grow()));
  await Promise.all(before.map((node) => node.stop()));
  const [node] = await startAll(v2);
  await node?.of(v2.group).upgrade({ deadline: 30_000 });
  expect(await node?.of(v2).length()).toBe(1501);
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0]);
});
