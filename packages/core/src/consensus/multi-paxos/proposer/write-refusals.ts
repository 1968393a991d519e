import type { ActorContext } from '../../../actor/actor.js';
import type { Role } from '../../../actor/role.js';
import type { WriteRefusal } from '../messages/confirmation.js';
import { Kind } from '../messages/kinds.js';
import { type RefusableQueue, ReplicaProbes } from '../shared/replica-probes.js';

/**
 * Refuses new commands while the replicas cannot confirm them. Only a proposer knows that a command was never sent, and can fail it with a
 * definite error. The learners therefore notify it. (`RULES.md` §4.13, rule 9)
 */
export class WriteRefusals implements Role<WriteRefusal> {
  /** By the name of the refused command, or undefined for all commands. */
  readonly #refusals = new Map<string | undefined, { readonly reason: string; readonly until: number }>();

  constructor(
    private readonly context: ActorContext,
    private readonly nameOf: (command: Uint8Array) => string | undefined,
  ) {
    context.shared?.(ReplicaProbes).refusals.set(context.self, (queue) => this.#refuseIn(queue));
  }

  [Kind.writeRefusal]({ command, reason, ms }: WriteRefusal): void {
    this.#refusals.set(command, { reason, until: this.context.now() + ms });
  }

  #refuseIn(queue: RefusableQueue): void {
    if (this.#refusals.size === 0) return;
    for (const [command, { reason, until }] of this.#refusals)
      if (until <= this.context.now()) this.#refusals.delete(command);
      else if (command === undefined) queue.refuse(() => true, { status: 'unconfirmable', code: 'REPLICAS_DISAGREE', reason });
      else
        queue.refuse(({ bytes }) => this.nameOf(bytes) === command, { status: 'unconfirmable', code: 'NONDETERMINISTIC_COMMAND', reason });
  }
}
