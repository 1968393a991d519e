/*
 * Optimistic concurrency control, with a leased turn to write. A node runs transactions on its own replica without committing them, and
 * logs the statements with their *base*: the number of writes that the replica had applied. An entry with a stale base has no effect on any
 * replica. That rule is enough to make transactions serializable; the turn only avoids conflicts. (Specification:
 * `test/sqlite/turn-specification.ts`)
 */

/** Lease length in ms of log time. After it, an inactive holder loses the turn to a waiting node. */
export const LEASE_MS = 1000;

/** Identifies one incarnation of a node: its name, a space, and a random id. */
export type WriterId = string;

export const nodeOf = (writer: WriterId): string => writer.slice(0, writer.lastIndexOf(' '));

/** Replicated state of the write turn: its holder, lease and wait queue. */
export interface TurnState {
  /** Number of entries applied, whether accepted or not. */
  readonly entries: number;
  /** Number of accepted entries that had statements, plus calls of named writes since the first entry. */
  readonly writes: number;
  /** The `id` of the last entry that wrote. */
  readonly lastWrite: string;
  readonly holder: WriterId | null;
  readonly leaseMs: number;
  /** The log time at which the holder's lease expires. */
  readonly expiresAt: number;
  /** Writers waiting for the turn. Empty if there is no holder. */
  readonly queue: readonly WriterId[];
}

export const INITIAL_TURN: TurnState = { entries: 0, writes: 0, lastWrite: '', holder: null, leaseMs: LEASE_MS, expiresAt: 0, queue: [] };

export interface TurnRequest {
  readonly writer: WriterId;
  readonly seq: number;
  /** The number of writes that the writer's replica had applied. Null if the entry only concerns the turn. */
  readonly base: number | null;
  /** The writer's next step. `keep` takes or renews the turn, `requeue` passes it on and waits for it again, and `release` gives it up. */
  readonly next: 'keep' | 'requeue' | 'release';
  readonly leaseMs: number;
}

export const entryId = ({ writer, seq }: Pick<TurnRequest, 'writer' | 'seq'>): string => `${writer} ${seq}`;

/** Applies an entry to the turn state. `base` is the replica's base, or undefined if no entry can be accepted at this point. */
export const advanceTurn = (
  state: TurnState,
  request: TurnRequest,
  { base, time, hasWrites }: { readonly base: number | undefined; readonly time: number; readonly hasWrites: boolean },
): { readonly state: TurnState; readonly isAccepted: boolean } => {
  const { writer, next } = request;
  const isEarlierLife = (other: WriterId): boolean => other !== writer && nodeOf(other) === nodeOf(writer);
  const queue = state.queue.filter((other) => !isEarlierLife(other));
  let { holder, leaseMs, expiresAt } = state;
  const grant = (to: WriterId | undefined, ms = LEASE_MS): void => {
    holder = to ?? null;
    leaseMs = ms;
    expiresAt = time + ms;
  };
  if (holder !== null && holder !== writer && (time >= expiresAt || isEarlierLife(holder))) grant(queue.shift());
  const hasTurn = holder === null || holder === writer;
  // accept: its base is the present one
  const isAccepted = hasTurn && request.base === base;
  const mustRetry = request.base !== null && !isAccepted;
  const keeps = hasTurn && next === 'keep';
  if (!keeps && (next !== 'release' || mustRetry) && !queue.includes(writer)) queue.push(writer);
  if (keeps) grant(writer, request.leaseMs);
  else if (hasTurn) grant(queue.shift());
  const { writes, lastWrite } = isAccepted && hasWrites ? { writes: state.writes + 1, lastWrite: entryId(request) } : state;
  return { state: { entries: state.entries + 1, writes, lastWrite, holder, leaseMs, expiresAt, queue }, isAccepted };
};
