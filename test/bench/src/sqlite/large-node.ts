// The program of each process of `measureLargeSqlite`. It performs the steps that its parent sends, and reports their progress.
import { createReadStream, createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { backupCopy, colocated, type RunningNode, restoreNode, startNode } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import { sqliteDatabase } from '../../../../packages/sqlite/dist/index.js';
import { fileStorage } from '../../../../packages/storage-file/dist/index.js';

export interface LargeNodeOptions {
  readonly self: string;
  readonly name: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
}

export type LargeStep =
  { readonly step: 'start' | 'count' | 'usage' } | { readonly step: 'import' | 'backup' | 'restore'; readonly file: string };

/** The reply to a step. `peakBytes` and `writtenBytes` cover the whole life of the process. */
export interface LargeReply {
  readonly rows: number | undefined;
  readonly peakBytes: number;
  readonly writtenBytes: number;
}

const DEADLINE_MS = 3_600_000;
const PROGRESS_INTERVAL_MS = 10_000;

const { self, name, peers, directory } = JSON.parse(process.argv[2] as string) as LargeNodeOptions;
const cluster = colocated(Object.keys(peers));
const database = sqliteDatabase();
let node: RunningNode;
let progress: string | undefined;

async function* counted(verb: string, chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    progress = `${verb} ${Math.round(bytes / 1e6)} MB`;
    yield chunk;
  }
}

const perform = async (request: LargeStep): Promise<number | undefined> => {
  switch (request.step) {
    case 'start':
      node = await startNode({ self, name, cluster }, tcpTransport({ listen: peers[self]!, peers }), fileStorage({ directory }), database);
      node.failure$.subscribe((error) => {
        throw error;
      });
      return;
    case 'count':
      return (await node.of(database).execute('SELECT count(*) FROM documents', [], { deadline: DEADLINE_MS })).values[0]?.[0] as number;
    case 'import':
      await node
        .of(database)
        .importFile(request.file, { onProgress: ({ rows, totalRows }) => (progress = `imported ${rows} of ${totalRows} rows`) });
      return;
    case 'backup':
      await pipeline(counted('backed up', node.backup()), createWriteStream(request.file));
      return;
    case 'restore': {
      const backup = backupCopy(request.file, () => counted('restored', createReadStream(request.file)));
      await restoreNode({ self, name, cluster }, [backup], fileStorage({ directory }), database.group);
      return;
    }
    case 'usage':
      return;
  }
};

setInterval(() => {
  const text = progress ?? node?.status().groups[database.group.name]?.catchingUp;
  if (text !== undefined) console.error(`  ${self}: ${text}`);
}, PROGRESS_INTERVAL_MS);

process.on('disconnect', () => process.exit());
process.on('message', async (request: LargeStep) => {
  const rows = await perform(request);
  progress = undefined;
  const { maxRSS, fsWrite } = process.resourceUsage();
  process.send?.({ rows, peakBytes: maxRSS * 1024, writtenBytes: fsWrite * 512 } satisfies LargeReply);
});
