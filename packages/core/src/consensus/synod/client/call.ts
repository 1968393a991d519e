import type { Settle } from '../../calls/call-completion.js';

/** A pending call. The client creates it, and the learner returns the same object if its deadline expires. It never leaves the node. */
export class Call {
  /**
   * - `value`: the encoded value to propose, if any.
   * - `proposerAt`: the earliest time at which a proposer may be asked; until then, only acceptors are asked. Like `deadline`, it is on
   *   this node's clock.
   * - `proposed`: true once the value was sent to a proposer.
   */
  constructor(
    readonly value: Uint8Array | undefined,
    readonly proposerAt: number,
    readonly deadline: number,
    readonly settle: Settle<Uint8Array>,
    public proposed = false,
  ) {}
}
