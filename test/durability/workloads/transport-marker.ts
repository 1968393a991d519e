import assert from 'node:assert/strict';
import { join } from 'node:path';
import { NodeDisk } from '@synod/storage-file';
import type { KvConfig, NodeConfig } from '../../../packages/redis-store/dist/config.js';
import { transportOfData, writeTransportMarkerIfNew } from '../../../packages/redis-store/dist/default-transport.js';
import { done } from '../../support/storage.js';
import type { Workload } from '../workload.js';

/** The first start of a store's node. Data without the marker would count as data of an old release, which used another transport. */
export const transportMarkerWorkload: Workload<'started', string> = {
  async run(directory, acknowledge) {
    const data = join(directory, 'data');
    writeTransportMarkerIfNew({ storage: 'file', transport: 'tcp', data } as KvConfig, { id: 'a' } as NodeConfig);
    const disk = new NodeDisk(join(data, 'a'));
    await done(disk.lock());
    acknowledge('started');
    await done(disk.unlock());
  },
  recover: async (directory) => transportOfData(join(directory, 'data'), ['a']),
  check: (transport) => assert.equal(transport, 'tcp', 'the node would restart with another transport'),
};
