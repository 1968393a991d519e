import { OverloadedError, RefusedError, StoppedError } from '../../../../errors.js';
import { snapshotPositionOf } from '../../../../replication/log/snapshot-header.js';
import type { StateFragment } from '../../../../storage/snapshot-stream-interface.js';
import type { Settle } from '../../../calls/call-completion.js';
import { StateCursor } from '../../messages/cursors.js';
import { Kind } from '../../messages/kinds.js';
import type { ReadStateFragment, SnapshotFragment, StateFragmentRead } from '../../messages.js';
import type { ReadCursors } from './read-cursors.js';

const MAX_FRAGMENTS_PER_ITERATION = 4;

/**
 * Waits for a linearizable query, which `ask` makes, only to bring the client's log position up to date. Any answer does that, even an
 * error that the query is not understood. Rejects only if the query was refused or the node has stopped.
 */
export const awaitReadBarrier = (ask: (settle: Settle) => void): Promise<void> =>
  new Promise((resolve, reject) => ask(barrierSettle({ resolve, reject })));

/** Settles a read barrier, which succeeds even if the state machine rejects its empty query. */
export const barrierSettle = ({ resolve, reject }: Settle<void>): Settle => ({
  resolve: () => resolve(),
  reject: (error) => (error instanceof RefusedError || error instanceof StoppedError ? reject(error) : resolve()),
});

export type StateCursors = ReadCursors<ReadStateFragment, StateFragmentRead['found']>;

/** Client side of reading a group's whole state. Each reader pulls one fragment at a time. */
export async function* readState(cursors: StateCursors, atLeast: number): AsyncGenerator<StateFragment, void, undefined> {
  const reading = new StateCursor(atLeast);
  try {
    let logTime = 0;
    for (let fragment = 0, isLast = false; !isLast; fragment++) {
      const found = await cursors.request(
        reading,
        { kind: Kind.readStateFragment, reading, fragment },
        fragment % MAX_FRAGMENTS_PER_ITERATION === 0 ? 'soon' : 'now',
      );
      if (found === undefined) return;
      if ('why' in found) throw errorOf(found);
      const { next, bytes, ends, last } = found;
      if (fragment === 0) logTime = snapshotPositionOf(bytes).time;
      yield { next, logTime, bytes, ends };
      isLast = last;
    }
  } finally {
    cursors.closeCursor(reading, { kind: Kind.readStateFragment, reading, fragment: undefined });
  }
}

const errorOf = ({ node, why }: Exclude<StateFragmentRead['found'], SnapshotFragment>): RefusedError => {
  switch (why) {
    case 'busy':
      return new OverloadedError(`node ${node} is already streaming its state to the maximum number of readers`);
    case 'gone':
      return new RefusedError(
        'STATE_GONE',
        `node ${node} no longer has the state that was being read: it is discarded after a minute without requests, and on restart. Start again, and read without long pauses. If that node has logged a damaged record or a lack of disk space, use another node`,
      );
    case 'silent':
      return new RefusedError('UNAVAILABLE', `node ${node} stopped sending its state. Start again`);
  }
};
