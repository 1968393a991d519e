const [KIB, MIB] = [1024, 1024 * 1024];

/** The sizes of the store's batches and buffers. Only tests change them, so that a short history crosses each one. */
export const STORE_LIMITS = {
  // Replicas must agree on these, so a change to one of them needs a new version of the store.

  /** Max number of expired tombstones that a command removes for each of its operations, and that a step of time removes. */
  purgesPerOperation: 100,
  purgesPerStep: 10_000,
  /** Max number of timers that fire in one step, so that the node stays responsive if many are due at once. */
  firedPerStep: 2000,
  deadLetters: 10_000,
  /** The size of the fired timers that wait for their turns, at which further due ones stay pending, and so can stay on disk. */
  dueTimerBytes: 16 * MIB,
  /** The size up to which the timers of a class fire nevertheless, so that a slow class does not stop the others. */
  dueTimerBytesPerClass: MIB,
  /** The size of the timers that wait in inboxes for a retry or for room, at which further ones wait among the pending timers. */
  suspendedTimerBytes: 8 * MIB,

  // These affect no result.

  /** The size of all inboxes and dead letters, above which arguments of at least `parkedCharacters` move to the disk. */
  residentMessageBytes: 32 * MIB,
  parkedCharacters: KIB,
  /** The size of the actors in memory from which their records are packed. Packing shortens garbage collections, but slows each commit. */
  minActorBytesToPack: 8 * MIB,
  /** Min size of the stale entries at which a heap of messages is rebuilt without them. */
  staleHeapBytes: MIB,
  /** The number of a history's entries that share an array in memory. */
  entriesPerPage: 64,
  snapshotChunkCharacters: 64 * KIB,
  checkpointChunkBytes: 256 * KIB,
  /** Max number of entries in the answer to a query. */
  entriesPerAnswer: 1000,
  /** Max size of the messages, entries or keys in the answer to a query, unless it has only one. */
  bytesPerAnswer: 128 * KIB,
  /** Max size of a transaction of the file. Each changed row can cost a page of memory until it commits. */
  rowsPerWrite: 4000,
  bytesPerWrite: 4 * MIB,
  rowsPerRead: 64,
  /** Max size of the last lookups in the file that a table keeps. */
  cachedBytes: 4 * MIB,
};
