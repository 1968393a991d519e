/**
 * Measures the cost of the checksums that `defineStorage` adds: `node test/bench/dist/driver-checksums.js [PAIRS]`. A store with checksums
 * and a store of 0.10 take turns. The driver does no I/O, so a real database makes the ratios smaller.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { colocated, logger, MemoryNetwork, memoryTransport, replicated, silentLogger, startNode } from '@synod/core';
import { awaitLast, defineStorage, type StorageOwner, type StoredRecord } from '@synod/core/storage';
import { median } from './report.js';

/** Does some work, and returns the number of operations. */
type Turn = () => Promise<number>;

const PAIRS = Number(process.argv[2] ?? 15);
const WARMUP_PAIRS = 4;
const LOADS = [
  { callers: 1, bytes: 64, commands: 400 },
  { callers: 256, bytes: 64, commands: 15_000 },
  { callers: 16, bytes: 65_536, commands: 250 },
];
const RECOVERY = { records: 25_000, bytes: 4_000 };

/** Discards everything, except that it adds the records to `records`, if given. Any unmarked data makes a store one of 0.10. */
const storageOf = (hasChecksums: boolean, node: string, records?: StoredRecord[]) => {
  const owner: StorageOwner = { cluster: 'bench', node, generation: node.repeat(32) };
  return defineStorage(() => ({
    lock: async () => owner,
    create: async () => {},
    load: async () => ({ records: records ?? [], checkpoints: hasChecksums ? [] : [{ role: 'old', covers: 0, chunks: [] }] }),
    append: (batch) => nextTurn(records?.push(...batch)),
    async checkpoint(_role, _covers, chunks) {
      for (const _ of chunks) await nextTurn();
    },
    close: async () => {},
  }));
};

const startCluster = async (hasChecksums: boolean) => {
  const sizes = replicated({ initial: { bytes: 0 }, commands: { put: (value, { length }: Uint8Array) => (value.bytes += length) } });
  const [cluster, network] = [colocated(['a', 'b', 'c']), new MemoryNetwork()];
  const start = (self: string) =>
    startNode({ self, name: 'bench', cluster }, memoryTransport(network), storageOf(hasChecksums, self), sizes, logger(silentLogger));
  const client = (await Promise.all(cluster.nodes.map(start)))[0]!.of(sizes);
  return async ({ callers, bytes, commands }: (typeof LOADS)[number]): Promise<number> => {
    const value = new Uint8Array(bytes).fill(7);
    let left = commands;
    const call = async (): Promise<void> => {
      while (left-- > 0) await client.put(value, { deadline: 60_000 });
    };
    await Promise.all(Array.from({ length: callers }, call));
    return commands;
  };
};

const prepareRecovery = async (hasChecksums: boolean): Promise<Turn> => {
  const part = storageOf(hasChecksums, 'a', []);
  const storage = part.storage();
  await awaitLast(storage.open({ cluster: 'bench', node: 'a', newGeneration: 'unused' }));
  const record = () => ({ role: 'g/acceptor', bytes: new Uint8Array(RECOVERY.bytes).fill(7) });
  await awaitLast(storage.append(Array.from({ length: RECOVERY.records }, record)));
  return async () => (await awaitLast(part.copy('a').read())).position;
};

const cpuMicrosecondsOf = async (turn: Turn): Promise<number> => {
  const before = process.cpuUsage();
  const operations = await turn();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / operations;
};

const compare = async (label: string, checked: Turn, plain: Turn): Promise<void> => {
  const pairs: { readonly own: number; readonly other: number }[] = [];
  for (let pair = -WARMUP_PAIRS; pair < PAIRS; pair++) {
    // The order alternates, because a turn also pays for the garbage of the previous one.
    const before = pair % 2 === 0 ? undefined : await cpuMicrosecondsOf(plain);
    const own = await cpuMicrosecondsOf(checked);
    const other = before ?? (await cpuMicrosecondsOf(plain));
    if (pair >= 0) pairs.push({ own, other });
  }
  const [own, other] = (['own', 'other'] as const).map((side) => median(pairs.map((pair) => pair[side])).toFixed(1));
  const ratios = pairs.map((pair) => pair.own / pair.other).sort((a, b) => a - b);
  const quartiles = [0.25, 0.75].map((fraction) => ratios[Math.floor(fraction * ratios.length)]?.toFixed(2)).join(' to ');
  console.log(
    `${label}: ${own} µs of CPU with checksums, ${other} µs without; ratio ${median(ratios).toFixed(2)} (quartiles ${quartiles})`,
  );
};

const [checked, plain] = [await startCluster(true), await startCluster(false)];
for (const load of LOADS)
  await compare(
    `a command of ${load.bytes} bytes on three nodes, callers: ${load.callers}`,
    () => checked(load),
    () => plain(load),
  );
await compare(`recovering a record of ${RECOVERY.bytes} bytes`, await prepareRecovery(true), await prepareRecovery(false));
process.exit();
