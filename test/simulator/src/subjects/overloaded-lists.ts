import type { MultiPaxosSettings, Topology } from '@synod/core';
import { type ListClient, listWorkload, randomOverload, type Subject, type Workload } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';

/** The defaults, except for frequent snapshots. A restarted node would otherwise replay its log for as long as it had been running. */
const SETTINGS: MultiPaxosSettings = { snapshot: { slots: 100 } };

/** The smaller commands can overtake the largest one. */
const PADDINGS = [200, 30_000, 70_000, 100_000, 300_000].map((bytes) => new Uint8Array(bytes).fill(7));
const MEAN_PADDING_BYTES = PADDINGS.reduce((sum, { length }) => sum + length, 0) / PADDINGS.length;

const largeAppends: Workload<ListClient> = {
  ...listWorkload(0),
  ask: (client, invocation, deadline) => {
    if (invocation.op !== 'append') return listWorkload().ask(client, invocation, deadline);
    const op = invocation.arg as string;
    const command = { op, padding: PADDINGS[Number(/\d+/.exec(op)) % PADDINGS.length] };
    return client.submit$(command, { deadline });
  },
};

const LOADS = {
  commands: { workload: listWorkload(0), overload: randomOverload() },
  reads: { workload: listWorkload(950), overload: randomOverload() },
  mixed: { workload: listWorkload(400), overload: randomOverload() },
  links: { workload: largeAppends, overload: randomOverload({ callBytes: MEAN_PADDING_BYTES }) },
};

/** A list with a limited capacity, and a surge of one kind of load. */
export const overloadedListOn = (
  placed: Topology,
  listOn: (placed: Topology, settings: MultiPaxosSettings) => Subject<ListClient>,
  load: keyof typeof LOADS,
): Subject<ListClient> => ({
  ...listOn(placed, SETTINGS),
  ...LOADS[load],
  storage: ({ disk }) => logStorage({ disk, segmentBytes: load === 'links' ? 1 << 20 : 65_536 }),
});
