import { map } from 'rxjs';
import { colocated } from 'synod';
import { allFaults, rough, simulate } from 'synod/core/simulation';
import { logStorage } from 'synod/storage-file/log';
import { tickets } from './tickets.ts';

const { verdict, operations } = simulate({
  seed: 1,
  topology: colocated(['a', 'b', 'c']),
  group: () => tickets,
  storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
  workload: {
    next: () => ({ op: 'take' }),
    probe: () => ({ op: 'take' }),
    ask: (client, _operation, deadline) => client.ask$({ kind: 'take' }, { deadline }).pipe(map(({ id }) => id)),
  },
  faults: allFaults,
  network: rough,
  // The records of an actor exist on one disk only, so no disk may be lost.
  mayLose: () => false,
  invariants: [],
});
const ids = operations.filter(({ outcome }) => outcome === 'done').map(({ result }) => result);
console.log(`${verdict.verdict}: ${ids.length} tickets, ${ids.length - new Set(ids).size} duplicates`);
