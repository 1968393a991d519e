import type { Address } from '../../../actor/address.js';

/** Lets a node's other roles inspect the replica of their group without a message. Each probe is stored by the address of the learner. */
export class ReplicaProbes {
  /**
   * Whether code on the node waits for the replica. An acceptor reports that to the leader in the frame of its vote, so the request needs no
   * renewal, and survives neither the wait nor the leader.
   */
  readonly isAwaited = new Map<Address, () => boolean>();
  /** Whether the replica has executed all slots known to be chosen, has this client session, and is far from evicting it. */
  readonly keepsSession = new Map<Address, (session: number) => boolean>();
  /** The next slot that the replica will execute. */
  readonly nextSlot = new Map<Address, () => number>();
}
