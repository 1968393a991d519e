/*
 * Optimistic concurrency control, with a leased turn to write. A node runs transactions on its own replica without committing them, and
 * logs the statements with their *base*: the number of writes that the replica had applied. An entry with a stale base has no effect on any
 * replica. That rule is enough to make transactions serializable; the turn only avoids conflicts. (Specification:
 * `test/sqlite/turn-specification.ts`)
 */

/**
 * Default length of the lease on the write turn, in ms on the log's clock. When it expires, an inactive holder loses the turn to a waiting
 * node.
 */
export const LEASE_MS = 1000;

/** Identifies one incarnation of a node: its name, a space, and a random id. */
export type WriterId = string;

export const nodeOf = (writer: WriterId): string => writer.slice(0, writer.lastIndexOf(' '));

/**
 * Replicated state of the write turn, a lease that lets one node write at a time: its holder, its expiry, and the queue of waiting nodes.
 */
export interface WriteTurnState {
  /** Number of log entries of SQL statements applied so far, including rejected ones. */
  readonly entries: number;
  /**
   * Number of writes applied, used to detect conflicts: accepted log entries that had statements, plus the calls of write functions since
   * the first SQL entry.
   */
  readonly writes: number;
  /** The `id` of the last log entry whose SQL statements wrote to the database. */
  readonly lastWrite: string;
  readonly holder: WriterId | null;
  readonly leaseMs: number;
  /** The time at which the lease on the write turn expires, in ms on the clock that timestamps log commands. */
  readonly expiresAt: number;
  /** Writers waiting for the write turn. Empty if there is no holder. */
  readonly queue: readonly WriterId[];
}

export const INITIAL_TURN: WriteTurnState = {
  entries: 0,
  writes: 0,
  lastWrite: '',
  holder: null,
  leaseMs: LEASE_MS,
  expiresAt: 0,
  queue: [],
};

export interface EntryHeader {
  readonly writer: WriterId;
  readonly seq: number;
  /**
   * The number of writes that the writer's replica had applied when it ran the transactions. Null if the entry only requests, renews or
   * releases the write turn.
   */
  readonly base: number | null;
  /**
   * What the writer does with the write turn: `keep` acquires or renews it, `requeue` passes it on and waits again, `release` gives it up.
   */
  readonly next: 'keep' | 'requeue' | 'release';
  readonly leaseMs: number;
}

export const entryId = ({ writer, seq }: Pick<EntryHeader, 'writer' | 'seq'>): string => `${writer} ${seq}`;

/**
 * Applies a log entry to the state of the write turn, and decides whether its transactions are accepted. They are if no other node holds
 * the turn and the entry ran on `base`, the replica's current write count. `base` is undefined if no entry can be accepted at this point.
 */
export const advanceTurn = (
  state: WriteTurnState,
  request: EntryHeader,
  { base, time, hasWrites }: { readonly base: number | undefined; readonly time: number; readonly hasWrites: boolean },
): { readonly state: WriteTurnState; readonly isAccepted: boolean } => {
  const { writer, next } = request;
  const isEarlierIncarnation = (other: WriterId): boolean => other !== writer && nodeOf(other) === nodeOf(writer);
  const queue = state.queue.filter((other) => !isEarlierIncarnation(other));
  let { holder, leaseMs, expiresAt } = state;
  const grant = (to: WriterId | undefined, ms = LEASE_MS): void => {
    holder = to ?? null;
    leaseMs = ms;
    expiresAt = time + ms;
  };
  if (holder !== null && holder !== writer && (time >= expiresAt || isEarlierIncarnation(holder))) grant(queue.shift());
  const hasTurn = holder === null || holder === writer;
  // Accept the entry only if no other writer holds the turn, and no write has been applied since its transactions ran.
  // Spec rule "accept: its base is the present one"
  const isAccepted = hasTurn && request.base === base;
  const mustRetry = request.base !== null && !isAccepted;
  const keepsTurn = hasTurn && next === 'keep';
  if (!keepsTurn && (next !== 'release' || mustRetry) && !queue.includes(writer)) queue.push(writer);
  if (keepsTurn) grant(writer, request.leaseMs);
  else if (hasTurn) grant(queue.shift());
  const { writes, lastWrite } = isAccepted && hasWrites ? { writes: state.writes + 1, lastWrite: entryId(request) } : state;
  return { state: { entries: state.entries + 1, writes, lastWrite, holder, leaseMs, expiresAt, queue }, isAccepted };
};
