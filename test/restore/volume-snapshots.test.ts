import { expect, test } from 'vitest';
import { Volume } from '../operator-week/volume.js';
import { counters } from '../support/counters.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

test.each([0, 1, 10])(
  'the newest of three volume snapshots stops its node at each start, after %i writes on the older ones',
  async (writes) => {
    const cluster = new VirtualCluster({ parts: [counters], mayFail: true });
    const volumes = new Map(['a', 'b', 'c'].map((id) => [id, new Volume(id.repeat(32), () => false)]));
    const add = async (times: number): Promise<void> => {
      for (let i = 0; i < times; i++) await cluster.settle(cluster.node('a').of(counters).submit({ add: 1 }));
      cluster.run(1200);
    };
    for (const [id, volume] of volumes) cluster.storages.set(id, volume);
    cluster.startAll().run(2000);
    for (const [id, volume] of volumes) {
      await add(3);
      volumes.set(id, volume.clone());
    }
    cluster.stop('a', 'b', 'c');
    for (const [id, snapshot] of volumes) cluster.storages.set(id, snapshot);
    cluster.startAll(['a', 'b']).run(3000);
    await add(writes);
    for (const starts of [1, 2]) {
      cluster.start('c');
      expect(cluster.run(3000).failures).toMatchObject(
        Array(starts).fill({ code: 'OLD_DATA', message: expect.stringContaining('restore a new cluster') }),
      );
      cluster.stop('c');
    }
    expect(await cluster.settle(cluster.node('b').of(counters).query('total'))).toBe(6 + writes);
  },
);
