import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - `existing !== undefined`: if a nonce opens two sessions, one stays unused.
 * - The order of eviction: any order works that all replicas share.
 * - 'too many outstanding' limits memory, and `session === undefined` in `executed` cannot occur right after `admit`.
 * - Deadlines, withheld results and undecodable commands: the list has none. test/core covers them.
 */

const sessions = 'packages/core/src/replication/log/session-table.ts';
const replica = 'packages/core/src/replication/replica.ts';

export const sessionMutants: readonly Mutant[] = [
  {
    name: 'session-not-known-executes',
    file: sessions,
    find: 'return NO_SESSION;',
    replace: 'return EXECUTE;',
    breaks: 'a batch of an evicted session is never executed again',
  },
  {
    name: 'results-forgotten',
    file: sessions,
    find: 'session.results.set(seq, isView ? result.slice() : result);',
    replace: '',
    breaks: 'a batch is executed once',
  },
  {
    name: 'executed-though-known',
    file: sessions,
    find: 'if (result !== undefined)',
    replace: 'if (false)',
    breaks: 'a batch is executed once',
  },
  {
    name: 'executed-below-the-floor',
    file: sessions,
    find: 'if (seq < session.floor)',
    replace: 'if (false)',
    breaks: 'a batch below the floor is not executed again',
  },
  {
    name: 'floor-lowered',
    file: sessions,
    find: 'if (floor > session.floor)',
    replace: 'if (floor !== session.floor)',
    breaks: 'a floor never falls',
  },
  {
    name: 'nonce-of-an-evicted-session-kept',
    file: sessions,
    find: 'this.#byNonce.delete(session.nonce);',
    replace: '',
    breaks: 'an evicted session is forgotten with its nonce',
  },
  {
    name: 'floor-not-in-snapshot',
    file: sessions,
    find: 'floor: reader.index()',
    replace: 'floor: (reader.index(), 1)',
    breaks: 'floors are part of the replicated state',
  },
  {
    name: 'sessions-not-in-snapshot',
    file: replica,
    find: 'this.#sessions.restore(head.sessions);',
    replace: '',
    breaks: 'sessions are part of the replicated state',
  },
  {
    name: 'log-time-falls',
    file: replica,
    find: 'if (time > this.time)',
    replace: 'if (true)',
    also: { file: 'packages/core/src/consensus/log-clock.ts', find: 'Math.max(last, time)', replace: 'time' },
    breaks: 'log time never falls',
  },
  {
    name: 'snapshot-of-what-comes-later',
    file: replica,
    find: 'this.#withHeader(since, chunks)',
    replace: 'this.#withHeader(since, { [Symbol.iterator]: () => this.#executor.snapshot().chunks[Symbol.iterator]() })',
    breaks: 'a snapshot is a view that later slots do not change',
  },
];
