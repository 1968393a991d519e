import { type ClientProvider, colocated, multiPaxos } from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { compareLatency, type LatencyComparison } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { fastPaxos } from '@synod/fast-paxos';
import { coordination } from '../../../../packages/coordination/dist/index.js';
import { sqliteDatabase } from '../../../../packages/sqlite/dist/index.js';
import { header, row } from './regional-costs.js';

type Protocol = ReturnType<typeof multiPaxos>;

const DELAY_MS = 30;
const ACTOR_KEYS = 10;

class Counter extends DurableActor {
  state = { count: 0 };

  add(): number {
    return ++this.state.count;
  }
}

const withTable = new WeakSet<object>();
const leader = election(() => ['a']);

/** Returns a function that measures the mean number of delays under each protocol, for a lone caller at a follower. */
const delaysOf =
  <Client>(partOn: (protocol: Protocol) => ClientProvider<Client>, write: LatencyComparison<Client, string>['write']) =>
  async (nodes: number): Promise<readonly string[]> => {
    const results = await compareLatency({
      cluster: colocated([...'abcde'.slice(0, nodes)]),
      roundTripMs: 2 * DELAY_MS,
      candidates: { multi: partOn(multiPaxos()), fast: partOn(fastPaxos()) },
      write,
      callers: [{ node: 'b', pauseMs: 20 }],
      warmUpMs: 5000,
      durationMs: 5000,
    });
    return Object.values(results).map(({ mean }) => (mean / DELAY_MS).toFixed(1));
  };

const PRODUCTS = {
  'Call a durable actor on any node': delaysOf(
    (protocol) => durableActors({ actors: { Counter }, protocol }, leader),
    (shop, _, random) => shop.Counter(`key ${random.below(ACTOR_KEYS)}`).add(),
  ),
  'Insert a row in SQLite': delaysOf(
    (protocol) => sqliteDatabase({ protocol }, leader),
    async (db, node) => {
      if (!withTable.has(db)) await db.execute('CREATE TABLE rows (node TEXT)');
      withTable.add(db);
      await db.execute('INSERT INTO rows VALUES (?)', [node]);
    },
  ),
  'Acquire and release a lock': delaysOf(
    (protocol) => coordination({ protocol }, leader),
    (locks, node) => locks.lock(node, async () => {}),
  ),
};

export async function* productTable(): AsyncGenerator<string> {
  yield header('Mean delays', '3 nodes, `multiPaxos`', '3 nodes, `fastPaxos`', '5 nodes, `multiPaxos`', '5 nodes, `fastPaxos`');
  for (const [operation, delaysOn] of Object.entries(PRODUCTS)) yield row(operation, ...(await delaysOn(3)), ...(await delaysOn(5)));
}
