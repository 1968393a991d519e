import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { freePorts } from '../../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { connect } from '../../../../packages/sqlite/dist/load-driver.js';
import type { LargeNodeOptions, LargeReply, LargeStep } from './large-node.js';
import { NODES } from './nodes.js';

/** The run fails if the resident memory of any process ever exceeds this. */
const MAX_MEMORY_BYTES = 600e6;
const ROW_BYTES = 50_000;

const megabytesOf = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`;

/** Writes a file of large rows, with an index on a random key. Returns the number of rows. */
const createFile = (path: string, megabytes: number): number => {
  const rows = Math.ceil((megabytes * 1e6) / ROW_BYTES);
  const db = connect(path);
  db.exec(`
    PRAGMA journal_mode = MEMORY;
    CREATE TABLE documents (id INTEGER PRIMARY KEY, key TEXT, body BLOB);
    WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ${rows})
      INSERT INTO documents SELECT i, hex(randomblob(16)), zeroblob(${ROW_BYTES}) FROM n;
    CREATE INDEX by_key ON documents (key)`);
  db.close();
  return rows;
};

/** A process that runs `large-node.ts`. */
class LargeNode {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #writtenBytes = 0;

  constructor(readonly options: LargeNodeOptions) {
    this.#child = fork(new URL('large-node.js', import.meta.url), [JSON.stringify(options)]);
    this.#closed = once(this.#child, 'close');
  }

  async do(step: LargeStep): Promise<LargeReply> {
    this.#child.send(step);
    const [reply] = await Promise.race([once(this.#child, 'message'), this.#closed.then(() => [])]);
    if (reply === undefined) throw new Error(`node ${this.options.self} has ended during the step "${step.step}"`);
    return reply as LargeReply;
  }

  /** Describes the peak memory, and the bytes written since the previous call. Throws if the process has exceeded the memory limit. */
  async usage(): Promise<string> {
    const { peakBytes, writtenBytes } = await this.do({ step: 'usage' });
    const text = `${this.options.self} wrote ${megabytesOf(writtenBytes - this.#writtenBytes)} with up to ${megabytesOf(peakBytes)} of memory`;
    this.#writtenBytes = writtenBytes;
    if (peakBytes > MAX_MEMORY_BYTES) throw new Error(`${text}, and the limit is ${megabytesOf(MAX_MEMORY_BYTES)}`);
    return text;
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#closed;
  }
}

/** Imports a file into three nodes, backs it up, restores it as a new cluster, and lets the two empty nodes of that catch up. */
export const measureLargeSqlite = async (megabytes: number, place: string): Promise<void> => {
  mkdirSync(resolve(place), { recursive: true });
  const root = mkdtempSync(join(resolve(place), 'bench-'));
  const started: LargeNode[] = [];
  const spawnCluster = async (name: string): Promise<[LargeNode, ...LargeNode[]]> => {
    const ports = await freePorts(NODES.length);
    const peers = Object.fromEntries(NODES.map((self, i) => [self, `127.0.0.1:${ports[i]}`]));
    const nodes = NODES.map((self) => new LargeNode({ self, name, peers, directory: join(root, name, self) }));
    started.push(...nodes);
    return nodes as [LargeNode, ...LargeNode[]];
  };
  const measure = async (title: string, nodes: readonly LargeNode[], work: () => Promise<unknown>): Promise<void> => {
    const began = performance.now();
    await work();
    const seconds = ((performance.now() - began) / 1000).toFixed(1);
    console.log(`${title}: ${seconds} s; ${(await Promise.all(nodes.map((node) => node.usage()))).join('; ')}`);
  };
  try {
    const [source, backup] = [join(root, 'source.sqlite'), join(root, 'large.backup')];
    const rows = createFile(source, megabytes);
    console.log(`${megabytes} MB in ${rows} rows`);
    const expectAllRows = async (node: LargeNode): Promise<void> => {
      const found = (await node.do({ step: 'count' })).rows;
      if (found !== rows) throw new Error(`node ${node.options.self} has ${found} of ${rows} rows`);
    };
    const old = await spawnCluster('old');
    await Promise.all(old.map((node) => node.do({ step: 'start' })));
    await measure('import', old, async () => {
      await old[0].do({ step: 'import', file: source });
      await Promise.all(old.map(expectAllRows));
    });
    await measure('backup', [old[0]], () => old[0].do({ step: 'backup', file: backup }));
    await Promise.all(old.map((node) => node.kill()));
    for (const path of [source, join(root, 'old')]) rmSync(path, { recursive: true });
    const next = await spawnCluster('new');
    await measure('restore', [next[0]], () => next[0].do({ step: 'restore', file: backup }));
    await measure('catch-up', next, () => Promise.all(next.map((node) => node.do({ step: 'start' }).then(() => expectAllRows(node)))));
  } finally {
    await Promise.all(started.map((node) => node.kill()));
    rmSync(root, { recursive: true, force: true });
  }
};
