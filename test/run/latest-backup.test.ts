import { appendFileSync, mkdtempSync, readFileSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { colocated } from '@synod/core';
import { expect, onTestFinished, test } from 'vitest';
import { restoreIfRequested } from '../../packages/run/src/restore.js';
import { counters } from '../support/counters.js';
import { removeTree } from '../support/remove-tree.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const DAY_MS = 86_400_000;

class BackupFolder {
  readonly path = mkdtempSync(join(tmpdir(), 'synod-backups-'));
  #files = 0;

  constructor() {
    onTestFinished(() => removeTree(this.path));
  }

  /** Founds a cluster, and makes a backup after each write, with the clock at the given day. Later files look older in the file system. */
  async addCluster(name: string, daysByFile: Readonly<Record<string, number>>): Promise<this> {
    const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters], seed: ++this.#files });
    const node = cluster.startAll(['a'], { name }).run(2000).node('a');
    for (const [file, day] of Object.entries(daysByFile)) {
      cluster.outcome(node.of(counters).submit$({ add: 3 }));
      cluster.clockOffsetsMs.set('a', day * DAY_MS);
      writeFileSync(this.file(file), await cluster.settle(buffer(node.backup())));
      utimesSync(this.file(file), 1000, 1000 - this.#files++);
    }
    return this;
  }

  file(name: string): string {
    return join(this.path, `${name}.backup`);
  }

  async chosen(): Promise<string> {
    let chosen = '';
    const node = { self: 'a', cluster: 'restored', directory: join(this.path, 'a'), initialNodes: ['a'] };
    await restoreIfRequested(this.path, node, async (file) => void (chosen = basename(file, '.backup')));
    return chosen;
  }
}

test('the backup with the most of the log is chosen, whatever the names, file times and clocks', async () => {
  const folder = await new BackupFolder().addCluster('shop', { z: 1, y: 9, x: 3 });
  expect(await folder.chosen()).toBe('x');
});

test.each(['shop', 'staging'])('a file must be named if another cluster, named %s, has a backup in the folder', async (name) => {
  const folder = await new BackupFolder().addCluster('shop', { first: 1, full: 2 });
  await folder.addCluster(name, { other: 3 });
  await expect(folder.chosen()).rejects.toThrow(/2 different clusters.*other\.backup.*full\.backup \(cluster "shop"/);
});

test('a damaged file is ignored, unless it is the newest backup', async () => {
  const folder = await new BackupFolder().addCluster('shop', { old: 1, intact: 2, new: 3 });
  truncateSync(folder.file('old'), readFileSync(folder.file('old')).length - 5);
  expect(await folder.chosen()).toBe('new');
  appendFileSync(folder.file('new'), 'damage');
  expect(await folder.chosen()).toBe('new');
});

test('a file without a readable header is refused, because it may be the newest backup', async () => {
  const folder = await new BackupFolder().addCluster('shop', { old: 1 });
  writeFileSync(folder.file('encrypted'), 'some other bytes');
  await expect(folder.chosen()).rejects.toThrow(/encrypted\.backup.*name the file to restore/);
});
