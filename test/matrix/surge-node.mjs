/** A member or client whose writes take `costMs` without using the CPU. It makes the calls that its parent requests. */
import { setTimeout as sleep } from 'node:timers/promises';
import { coordination } from '@synod/coordination';
import { colocated, logger, replicated, silentLogger, startNode } from '@synod/core';
import { operator } from '@synod/operator';
import { fileStorage } from '@synod/storage-file';

const { self, members, transport, directory, costMs, isSqlite } = JSON.parse(process.argv[2]);
const LONG = { deadline: 120_000 };
const gate = new Int32Array(new SharedArrayBuffer(4));
const append = ({ ids }, id) => {
  Atomics.wait(gate, 0, 0, costMs);
  ids.push(id);
};

const createTransport = (await import(`@synod/transport-${transport.kind}`))[`${transport.kind}Transport`];
const data = isSqlite
  ? (await import('@synod/sqlite')).sqliteDatabase({})
  : replicated({ initial: { ids: [] }, commands: { append }, reads: { ids: ({ ids }) => [...ids] } });
const jobs = coordination();
let operatorUrl;
const memberParts = () => [fileStorage({ directory }), operator({ listen: '127.0.0.1:0', listening: (url) => (operatorUrl = url) })];
const node = await startNode(
  { self, cluster: colocated(members) },
  createTransport(transport.options),
  ...(members.includes(self) ? memberParts() : []),
  logger(silentLogger),
  data,
  jobs,
);
const api = node.of(data);
if (isSqlite) await api.execute('CREATE TABLE IF NOT EXISTS calls (id INTEGER)', [], LONG);

const insert = (id) =>
  api.transaction(
    async (tx) => {
      await tx.execute('INSERT INTO calls VALUES (?)', [id]);
      await sleep(costMs);
    },
    { deadline: 5000 },
  );

let singletonSignal;
let isImporting = false;
const requests = {
  /** Keeps `concurrency` writes pending until `stopImport`. Returns their ids, which count down from -1. */
  runImport: async (concurrency) => {
    const ids = [];
    isImporting = true;
    const work = async () => {
      while (isImporting) await api.append(-ids.push(-1 - ids.length), LONG);
    };
    await Promise.all(Array.from({ length: concurrency }, work));
    return ids;
  },
  stopImport: () => {
    isImporting = false;
  },
  write: (id) =>
    (isSqlite ? insert(id) : api.append(id)).then(
      () => 'done',
      ({ code }) => (code === 'UNKNOWN_OUTCOME' ? 'unknown' : 'refused'),
    ),
  ids: async () => (isSqlite ? (await api.execute('SELECT id FROM calls', [], LONG)).values.flat() : api.ids(undefined, LONG)),
  operatorUrl: () => operatorUrl,
  startSingleton: async () => {
    singletonSignal = await new Promise((resolve) => node.of(jobs).singleton('mailer', ({ signal }) => resolve(signal)));
  },
  hasLostSingleton: () => singletonSignal.aborted,
};

process.on('disconnect', () => process.exit());
process.on('message', async ({ id, name, args }) => process.send({ id, result: await requests[name](...args) }));
process.send({ id: 0 });
