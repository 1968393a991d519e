import { setTimeout as sleep } from 'node:timers/promises';
import { startEtcd } from '../connections/etcd.js';
import type { Server } from '../connections/server.js';
import { versionOf } from '../connections/server-process.js';
import { startStore } from '../connections/store.js';
import { etcdClient, type NativeClient, storeClient } from './native-clients.js';
import { CALLERS, IDLE_SECONDS, STORE } from './results.js';
import type { Run } from './run.js';

const PROBE_WRITES_PER_CALLER = 20;
/** Each run opens new connections, so it lasts this multiple of `seconds`. */
const DURATION_FACTOR = 6;

/** `redis-benchmark` takes a number of writes and no duration, so a short probe estimates the rate first. */
const runFor = async (client: NativeClient, callers: number, seconds: number): ReturnType<NativeClient> => {
  const { perSecond } = await client(callers, callers * PROBE_WRITES_PER_CALLER);
  return client(callers, Math.max(callers, Math.ceil(perSecond * seconds)));
};

/** Measures writes to the store and to etcd, which take turns under each load. */
export const compareWithEtcd = async ({ newDirectory, record, bytes, seconds, warmup, pairs }: Run): Promise<void> => {
  const servers: Server[] = [];
  try {
    const etcd = await startEtcd(newDirectory());
    servers.push(...etcd.servers);
    const store = await startStore({ protocol: 'multi-paxos', transport: 'tcp', storage: 'file' }, newDirectory());
    servers.push(...store.servers);
    const clients = Object.entries({
      [STORE]: storeClient(store.port, bytes),
      [`etcd ${versionOf('etcd')}`]: etcdClient(etcd.port, bytes, newDirectory()),
    });
    for (const [, client] of clients) for (const callers of CALLERS) await runFor(client, callers, warmup / CALLERS.length);
    for (let round = 0; round < pairs; round++) {
      for (const callers of CALLERS)
        for (const [system, client] of clients) record({ system, callers, ...(await runFor(client, callers, seconds * DURATION_FACTOR)) });
      await sleep(IDLE_SECONDS * 1000);
      // The first write also wakes the machine, so the order alternates.
      for (const [system, client] of round % 2 === 0 ? clients : clients.toReversed())
        record({ system, callers: 1, isAfterIdle: true, ...(await client(1, 1)) });
    }
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
};
