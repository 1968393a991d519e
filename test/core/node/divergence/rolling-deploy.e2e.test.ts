import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { expect, test, vi } from 'vitest';
import { ProcessCluster } from '../../../support/process-cluster.js';

const SERVER = fileURLToPath(new URL('journal-server.mjs', import.meta.url));
const WAIT = { timeout: 60_000, interval: 20 };
/** The pause in ms between two writes of a caller. */
const THINK_MS = 10;
/** The number of writes that are acknowledged during each step of the deploy, and again after it. */
const WRITES_PER_STEP = 60;

interface Receipt {
  readonly index: number;
  readonly entry: string;
}

test('three processes lose no acknowledged write in a rolling deploy of an edited command, with kills', async ({ signal }) => {
  const cluster = await ProcessCluster.open();
  const peers = cluster.ids.map((id) => `${id}=127.0.0.1:${cluster.peerPort(id)}`).join();
  const start = (id: string, amount: number) =>
    cluster.spawn([process.execPath, SERVER, String(cluster.clientPort(id)), String(amount)], {
      ...{ SYNOD_CLUSTER: 'journal', SYNOD_PEERS: peers, SYNOD_NODE: id, SYNOD_DATA: cluster.dataOf(id), SYNOD_OPERATOR: '127.0.0.1:0' },
    });
  const call = async <Result>(id: string, path: string, method: string): Promise<Result | undefined> => {
    const answer = fetch(`http://127.0.0.1:${cluster.clientPort(id)}/${path}`, { method });
    return answer.then((response) => response.json() as Promise<Result>).catch(() => undefined);
  };
  const nodes = new Map(cluster.ids.map((id) => [id, start(id, 1)]));

  const acknowledged: Receipt[] = [];
  let sent = 0;
  const write = (count = acknowledged.length + WRITES_PER_STEP) =>
    Promise.all(
      [...cluster.ids, ...cluster.ids].map(async (id) => {
        for (; acknowledged.length < count && !signal.aborted; await sleep(THINK_MS)) {
          const receipt = await call<Receipt>(id, `${id}.${sent++}`, 'POST');
          if (receipt !== undefined) acknowledged.push(receipt);
        }
      }),
    );
  const deploy = async (id: string): Promise<void> => {
    await nodes.get(id)?.kill();
    nodes.set(id, start(id, 2));
    await nodes.get(id)?.prints('listening');
  };

  await write();
  // The last step kills a node that already has the new release.
  for (const id of [...cluster.ids, 'a']) {
    await Promise.all([write(), deploy(id)]);
    await write();
  }

  for (const id of cluster.ids) {
    const entries = await vi.waitUntil(() => call<string[]>(id, '', 'GET'), WAIT);
    expect(acknowledged.filter(({ index, entry }) => entries[index] !== entry)).toEqual([]);
    // Both releases have written.
    const totals = entries.map((entry) => Number(entry.split(' ')[1]));
    expect(new Set(totals.map((total, i) => total - (totals[i - 1] ?? 0)))).toEqual(new Set([1, 2]));
  }
  expect([...nodes.values()].map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
});
