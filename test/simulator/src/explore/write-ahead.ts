import type { Message } from '@synod/core/consensus';
import type { TracedEvent } from '@synod/core/tracing';

/**
 * The replies of acceptors that other nodes rely on permanently. `fastAccepted` is excluded, because an acceptor alternates between writing
 * and sending several such votes in one turn.
 */
const BINDING: readonly string[] = [
  ...['promise', 'promised', 'accepted', 'preAccepted', 'leaseGranted', 'enrolled'],
  ...['reported', 'executed', 'synced', 'surveyed'],
];

/** The events that end an incarnation of a node. */
const ENDS: readonly string[] = ['crash', 'failure'];

interface Actor {
  readonly node: string;
  readonly group: string;
  readonly role: string;
}

/**
 * WriteAhead: a message leaves once all earlier writes are durable, so an actor must write before it sends. Otherwise the wrong order would
 * show only in a crash at exactly that instant.
 */
export class WriteAhead {
  /** For each actor, the reply that it has sent to another node in its current turn. */
  readonly #sent = new Map<string, string>();

  /** Returns a description of the violation, if any. */
  observe(event: TracedEvent): string | undefined {
    const { event: name, node, to, message } = event as TracedEvent & { readonly to?: Actor; readonly message?: Message };
    const { group, role } = event as unknown as Actor;
    const actor = `${node} ${group} ${role}`;
    if (ENDS.includes(name)) this.#sent.clear();
    else if (name === 'deliver') this.#sent.delete(actor);
    else if (name === 'send' && to?.node !== node && message !== undefined && BINDING.includes(message.kind))
      this.#sent.set(actor, message.kind);
    else if (name === 'persist' && this.#sent.has(actor)) return `the ${role} of ${node} sends "${this.#sent.get(actor)}" before it writes`;
    return undefined;
  }
}
