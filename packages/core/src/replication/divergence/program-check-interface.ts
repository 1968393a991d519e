/**
 * Guards Multi-Paxos log replay against a program that was changed after a crash, and so may execute the last slots differently. Those
 * slots may have been acknowledged, but have no stored digest to check the replay against. The node stores `fingerprint` while it runs, so
 * the next process knows which program crashed.
 */
export interface ProgramCheck {
  /** Identifies the installed program. Must not be empty. */
  readonly fingerprint: string;
  /**
   * Called after replaying a slot that may have been executed just before a crash. Returns a reason if the crashed program may have had
   * another outcome, which stops the node with `REPLAY_DIFFERS`. `previous` is that program's fingerprint, or undefined if it stored none.
   */
  doubt(slot: number, previous: string | undefined): string | undefined;
}
