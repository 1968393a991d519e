import { group, multiPaxos, stateMachine, type Topology } from '@synod/core';
import { multiPaxosInvariants, type NodeParts, RecordingMachine } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';

/** Returns the options of `simulate` for a list that is replicated with the default settings. */
export const plainList = (topology: Topology) => ({
  topology,
  group: (incarnation: NodeParts) =>
    group(
      'list',
      multiPaxos(),
      stateMachine(() => new RecordingMachine(incarnation.recorder)),
    ),
  storage: ({ disk }: NodeParts) => logStorage({ disk, segmentBytes: 65_536 }),
  invariants: multiPaxosInvariants({ topology }),
});
