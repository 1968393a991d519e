import { colocated, memoryStorage, startNode } from '@synod/core';
import { natsTransport } from '@synod/transport-nats';
import { exitWithError } from '../../../packages/redis-store/dist/cli-helpers.js';
import { type Compared, groupOf } from './protocol-costs.js';

/** What one caller of this node found in a while. */
export interface Heard {
  /** ms that each of its commands took. */
  readonly took: readonly number[];
  readonly leader: string | undefined;
  /** Commands that this node has executed and then taken back, since it started. */
  readonly takenBack: number;
}

/** A node in a process of its own, and its caller, who writes one command after the other for as many ms as a message says. */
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
    for (const end = performance.now() + ms; performance.now() < end; ) {
      const begun = performance.now();
      await node.of(served).submit('everybody');
      took.push(performance.now() - begun);
    }
    const status = node.status().groups.counters;
    process.send?.({ took, leader: status?.leader, takenBack: Number(status?.takenBack ?? 0) } satisfies Heard);
  });
  process.send?.('started');
} catch (error) {
  exitWithError(error);
}
