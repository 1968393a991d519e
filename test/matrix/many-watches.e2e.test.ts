import { join } from 'node:path';
import type { ClosedGroupStatus } from '@synod/core/internal';
import { expect, test, vi } from 'vitest';
import { natsWithTlsAndNkeys, zmqWithCurve } from '../released/networks.js';
import { isUnexpected } from '../released/unexpected-warning.js';
import { ForkedNode } from '../support/forked-node.js';
import { directory } from '../support/machine.js';
import { byTier } from '../support/tier.js';

const MEMBERS = ['a', 'b', 'c'];
/** The number of watches on each client. */
const WATCHES = { web: 1000, worker: 20 };
const LONG = { timeout: 120_000, interval: 50 };

const NETWORKS = [
  ['NATS', natsWithTlsAndNkeys],
  ['ZeroMQ', zmqWithCurve],
] as const;

test.each(NETWORKS.slice(byTier(1, 0)))(
  'over %s, 1,000 watches survive the restart of a member, and the kill of a leader and of their replica',
  async (_, network) => {
    const [transports, data] = [await network(MEMBERS, Object.keys(WATCHES)), await directory()];
    const nodes: Record<string, ForkedNode> = {};
    const events: Readonly<Record<string, unknown>>[] = [];
    const start = (self: string): Promise<void> => {
      const settings = { self, members: MEMBERS, transport: transports[self], directory: join(data, self) };
      nodes[self] = new ForkedNode(new URL('watches-node.js', import.meta.url), settings, (event) => {
        if (typeof event.warning !== 'string' || isUnexpected(event.warning)) events.push(event);
      });
      return nodes[self].ask('start');
    };
    const statuses = () => Promise.all(MEMBERS.map((id) => nodes[id]!.ask<ClosedGroupStatus>('status')));
    const findMember = (matches: (status: ClosedGroupStatus, id: string) => boolean): Promise<string> =>
      vi.waitUntil(async () => MEMBERS[(await statuses()).findIndex((status, i) => matches(status, MEMBERS[i]!))], LONG);
    let round = 0;
    /** Changes every key, and waits until each watch has emitted the change. */
    const changeAll = async (): Promise<void> => {
      round++;
      await vi.waitUntil(() => nodes.web!.ask('set', WATCHES.web, round), LONG);
      for (const [client, count] of Object.entries(WATCHES))
        await expect.poll(() => nodes[client]!.ask('countAt', round), LONG).toBe(count);
    };

    await Promise.all(MEMBERS.map(start));
    await Promise.all(Object.keys(WATCHES).map(start));
    for (const [client, count] of Object.entries(WATCHES)) await nodes[client]!.ask('watch', count);
    await changeAll();
    for (const id of byTier(['a'], MEMBERS)) {
      await findMember(({ admitted }, each) => each === id && admitted === true);
      await Promise.all([nodes[id]!.stop().then(() => start(id)), changeAll()]);
      await changeAll();
    }
    // Both clients may choose the same replica.
    const holdsWatches = (status: ClosedGroupStatus): boolean =>
      [WATCHES.web, WATCHES.web + WATCHES.worker].includes(status['synod:watches']?.parked ?? 0);
    for (const isVictim of [({ leader }: ClosedGroupStatus, id: string) => leader === id, holdsWatches]) {
      await findMember(holdsWatches);
      const victim = await findMember(isVictim);
      await nodes[victim]!.kill();
      await changeAll();
      await start(victim);
      await changeAll();
    }
    await findMember(holdsWatches);
    await changeAll();

    expect(events).toEqual([]);
  },
);
