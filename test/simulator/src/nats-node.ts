import { colocated, memoryStorage, startNode } from '@synod/core';
import { natsTransport } from '@synod/transport-nats';
import { exitWithError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { type Compared, groupOf } from './protocol-costs.js';

/** The measurements of this node's caller in one period. */
export interface PeriodMeasurements {
  /** The latency of each command, in ms. */
  readonly took: readonly number[];
  readonly leader: string | undefined;
  /** The number of commands that this node has executed and then rolled back since it started. */
  readonly takenBack: number;
}

/** A child process with one node and one caller, which submits commands sequentially for the number of ms that the parent sends. */
const [self = '', protocol = '', servers = ''] = process.argv.slice(2);
const served = groupOf(protocol as Compared);

process.once('disconnect', () => process.exit());
try {
  const node = await startNode(
    { self, cluster: colocated(['a', 'b', 'c']), name: protocol },
    natsTransport({ servers }),
    memoryStorage(),
    served,
  );
  process.on('message', async (ms: number) => {
    const took: number[] = [];
    for (const end = performance.now() + ms; performance.now() < end;) {
      const begun = performance.now();
      await node.of(served).submit('everybody');
      took.push(performance.now() - begun);
    }
    const status = node.status().groups.counters;
    process.send?.({ took, leader: status?.leader, takenBack: Number(status?.takenBack ?? 0) } satisfies PeriodMeasurements);
  });
  process.send?.('started');
} catch (error) {
  exitWithError(error);
}
