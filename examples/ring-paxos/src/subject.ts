import type { ContainerModule } from 'inversify';
import { map } from 'rxjs';
import { colocated, decorate, group, stateMachine } from 'synod';
import {
  exactlyOnce,
  type ListClient,
  linearizableList,
  listWorkload,
  multiPaxosInvariants,
  RecordingMachine,
  type Subject,
} from 'synod/core/simulation';
import { multiPaxosPhrases } from 'synod/core/tracing';
import { logStorage } from 'synod/storage-file/log';
import { ringPaxos } from './ring-paxos.ts';

/** The system under test: a list replicated over a ring. `parts` may modify it, for example to plant a bug. */
export const ringOn = (nodes: readonly string[], ...parts: readonly ContainerModule[]): Subject<ListClient> => {
  const topology = colocated(nodes);
  return {
    topology,
    group: ({ recorder }) =>
      group(
        'list',
        ringPaxos(),
        stateMachine(() => new RecordingMachine(recorder)),
        ...parts,
      ),
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    workload: listWorkload(),
    phrasebook: multiPaxosPhrases,
    invariants: [exactlyOnce, linearizableList, ...multiPaxosInvariants({ topology })],
  };
};

/** A planted bug: an acceptor forwards only the last of several proposals, in the slot of the first. */
export const losesSome = decorate(
  'acceptor',
  (actor) => (mailbox$, context) =>
    actor(mailbox$, context).pipe(
      map((done) => {
        if (done.effect !== 'send' || done.message.kind !== 'pass') return done;
        const { entries, ...others } = done.message as typeof done.message & { readonly entries: readonly unknown[] };
        return { ...done, message: { ...others, entries: entries.slice(-1) } };
      }),
    ),
);
