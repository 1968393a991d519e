/**
 * Local message that asks to skip a quarantined batch, one at which execution has stopped: the role records in the log that the batch in
 * `slot` has no effect. It responds with the event `skip ended`.
 */
export interface SkipBatch {
  readonly kind: 'skipBatch';
  readonly slot: number;
  readonly force: boolean;
  /**
   * The positions, within the batch to skip, of the commands to cancel. Default: the commands that throw, or the whole batch if none does.
   */
  readonly commands?: readonly number[] | undefined;
}
