import { LockClient, lockTable } from '@synod/coordination';
import { group, multiPaxos, replicated } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { sqliteDatabase } from '@synod/sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';

const DELAY_MS = 10;
/** The delay of the followers' votes, so that reads at the leader overtake them. */
const VOTE_DELAY_MS = 40;
const STOCK = 100;
const SALES = 9;
const PATIENT = { deadline: 60_000 };

test.each(['index', 'lease', 'quorum'] as const)(
  'a sale at a follower is seen at once by %s reads at the other nodes, also if the leader is then killed',
  async (reads) => {
    const locks = group('locks', multiPaxos({ reads }), lockTable());
    const database = sqliteDatabase({ protocol: multiPaxos({ reads }) });
    const stock = replicated({
      protocol: multiPaxos({ reads }),
      initial: { left: STOCK },
      commands: { take: (value) => --value.left },
      reads: { left: ({ left }) => left },
    });
    const network = { ...calm, delay: always(DELAY_MS) };
    const cluster = new VirtualCluster({ parts: [stock, database, locks], network }).startAll().autoAdvance();
    onTestFinished(() => void cluster.crash(...cluster.running));
    const dbAt = (id: string) => cluster.node(id).of(database);
    const stockAt = (id: string) => cluster.node(id).of(stock);
    const salesAt = async (id: string) => (await dbAt(id).execute('SELECT token FROM sales ORDER BY rowid', [], PATIENT)).rows;
    await cluster.until(() => cluster.running.length === 3);
    await dbAt('a').execute('CREATE TABLE sales (token INTEGER)', [], PATIENT);

    const tokens: number[] = [];
    for (let sold = 1; sold <= SALES; sold++) {
      const leader = cluster.leader(sold % 2 === 0 ? 'sqlite' : 'replicated');
      const followers = cluster.running.filter((id) => id !== leader);
      const seller = followers[sold % 2] as string;
      const restoreLinks = cluster.network.degradeLinks(
        followers.map((id) => [id, leader] as const),
        (conditions) => ({ ...conditions, delay: always(VOTE_DELAY_MS) }),
      );
      let readers = cluster.running.filter((id) => id !== seller);
      const killAt = (step: number): void => {
        if (sold % 3 !== step) return;
        cluster.kill(leader);
        readers = readers.filter((id) => id !== leader);
      };

      const lockClient = new LockClient(cluster.node(seller).of(locks), seller);
      const grant = (await lockClient.acquire('stock', { lease: 600_000 }))!;
      tokens.push(grant.token);
      expect(await stockAt(seller).take()).toBe(STOCK - sold);
      killAt(1);
      for (const left of await Promise.all(readers.map((id) => stockAt(id).left()))) expect(left).toBe(STOCK - sold);
      await dbAt(seller).execute('INSERT INTO sales VALUES (?)', [grant.token], PATIENT);
      killAt(2);
      for (const rows of await Promise.all(readers.map(salesAt))) expect(rows).toEqual(tokens.map((token) => ({ token })));
      await lockClient.release(grant);

      restoreLinks();
      await cluster.sleep(100);
      if (!readers.includes(leader)) cluster.start(leader);
      await cluster.sleep(2000);
    }
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  },
);
