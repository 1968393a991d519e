import type { Measured } from '../closed-loop.js';
import type { BenchOptions } from '../options.js';
import { NODES, type NodeName, SqliteNodes } from './nodes.js';

const CALLERS = 64;

type Options = Pick<BenchOptions, 'seconds' | 'warmup' | 'bytes' | 'directory'>;

const rateOf = (...measured: readonly Measured[]): string => {
  const sum = (of: (each: Measured) => number): number => measured.reduce((whole, each) => whole + of(each), 0);
  return (sum(({ operations }) => operations) / sum(({ seconds }) => seconds)).toFixed(0);
};

/** Measures the cost of a database of the given size: startup time, memory, pauses, and the transfer to a node that has lost its disk. */
export const measureSqliteData = async (megabytes: number, { seconds, warmup, bytes, directory }: Options): Promise<string> => {
  const nodes = await SqliteNodes.start(directory, bytes);
  const leader = await nodes.leader();
  const [follower, lost] = NODES.filter((node) => node !== leader) as [NodeName, NodeName];
  const write = (seconds: number): Promise<Measured> => nodes.of(leader).run({ clients: CALLERS, seconds, bytes, reads: 0 });
  const memoryOf = async (node: NodeName): Promise<string> => `${((await nodes.of(node).usage()).peakBytes / 1e6).toFixed(0)} MB`;
  const pauseOf = async (node: NodeName): Promise<string> => `${(await nodes.of(node).do({ task: 'pause' })).toFixed(0)} ms`;
  const timed = async (work: () => Promise<unknown>): Promise<string> => {
    const began = performance.now();
    await work();
    return `${((performance.now() - began) / 1000).toFixed(1)} s`;
  };
  try {
    const said: string[] = [];
    await nodes.kill(follower);
    const empty = await timed(() => nodes.begin(follower));
    await pauseOf(leader);
    const rows = await nodes.of(leader).do({ task: 'fill', megabytes });
    said.push(`${megabytes} MB in ${rows} rows; meanwhile the event loop stood still for ${await pauseOf(leader)} at most`);
    await write(warmup);
    await pauseOf(leader);
    const before = await write(seconds);
    said.push(`${CALLERS} callers: ${rateOf(before)} writes a second; the event loop stood still for ${await pauseOf(leader)} at most`);
    await nodes.kill(follower);
    const took = await timed(() => nodes.begin(follower));
    said.push(
      `after kill -9 a node runs again after ${took} (${empty} without data), with up to ${await memoryOf(follower)} of memory; another had up to ${await memoryOf(leader)}`,
    );
    await nodes.lose(lost);
    await pauseOf(leader);
    await pauseOf(follower);
    let isOver = false;
    const replaced = timed(async () => {
      await nodes.begin(lost);
      await pauseOf(lost);
      await nodes.of(follower).do({ task: 'replace', node: lost });
    }).finally(() => {
      isOver = true;
    });
    replaced.catch(() => {});
    const meanwhile: Measured[] = [];
    while (!isOver) meanwhile.push(await write(1));
    said.push(
      `a node without data has everything after ${await replaced}; meanwhile ${rateOf(...meanwhile)} writes a second, the longest of them ` +
        `${Math.max(...meanwhile.map(({ longestMs }) => longestMs)).toFixed(0)} ms`,
    );
    for (const [name, node] of Object.entries({ leader, follower, 'new node': lost }))
      said.push(`  the ${name}: the event loop stood still for ${await pauseOf(node)} at most, and it had up to ${await memoryOf(node)}`);
    return said.join('\n');
  } finally {
    await nodes.destroy();
  }
};
