/** The digest of one executed slot. The replay check and the comparison of replicas both use it. */
export interface SlotDigest {
  readonly slot: number;
  /** Hash of the results of the slot's commands, including which of them threw; 0 if no command ran. */
  readonly results: number;
  /** Size in bytes of the encoded results of the slot's commands. */
  readonly resultBytes: number;
  /** The size limit in bytes that applied to the results; larger ones were withheld. */
  readonly maxResultBytes: number;
  /** Digest of the state changes; undefined if the state machine does not track them. */
  readonly writes: number | undefined;
  /** True if a later log entry (a skip) had cancelled commands of the batch when it was executed. */
  readonly isPartial: boolean;
}
