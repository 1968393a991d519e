import type { LogPosition } from '@synod/core';
import { Subject } from 'rxjs';
import { z } from 'zod';
import type { Databases } from '../../store/databases.js';
import { KeyValueMachine } from '../../store/key-value-machine.js';
import type { LocalListeners } from '../../store/local-listeners.js';
import { PEER_MESSAGE } from '../../store/peer-message.js';
import type { Origin } from '../../store/replicated-subscriber-counts.js';
import type { Reply } from '../../store/reply.js';
import type { Request, Requests } from '../../store/request-types.js';

const header = z.discriminatedUnion('type', [
  /** Announces subscriber counts. Payload: kind, name and number of subscribers, for each channel and pattern whose count has changed. */
  z.object({
    type: z.literal('subscriptions'),
    node: z.string(),
    /** Random id of the sending process, which distinguishes a node's messages from those that it sent before a restart. */
    run: z.string(),
    sequence: z.number(),
    /** True if the sender asks all other nodes to send all their subscriber counts again. */
    sync: z.boolean(),
    address: z.object({ host: z.string(), port: z.number() }).optional(),
  }),
  /**
   * Reports that the process with the id `run` on `node` is unreachable, so that PUBLISH in scripts stops counting that process's
   * subscribers.
   */
  z.object({ type: z.literal('down'), node: z.string(), run: z.string() }),
  /** Requests the client lists of the other nodes. Payload: the arguments of CLIENT LIST. */
  z.object({ type: z.literal('list clients'), node: z.string(), id: z.string() }),
  /** The response to `list clients`. Payload: the output of CLIENT LIST. */
  z.object({ type: z.literal('clients'), node: z.string(), id: z.string() }),
]);

/** A message between the Redis servers of two nodes, sent through the log. */
export type PeerMessage = z.infer<typeof header> & { readonly payload: readonly string[] };
export type PeerMessageOf<Type extends PeerMessage['type']> = Extract<PeerMessage, { type: Type }>;

/** The form of `PEER_MESSAGE` that carries messages between the nodes' Redis servers, in order with every PUBLISH. */
const SUBCOMMAND = 'PEER';

export const encodePeerMessage = ({ payload, ...fields }: PeerMessage): Requests => [
  {
    command: PEER_MESSAGE,
    args: [SUBCOMMAND, Buffer.from(JSON.stringify(fields)).toString('latin1'), ...payload],
  },
];

/** Decodes a peer message. Returns undefined for ordinary commands, and for message types of later releases. */
const decodePeerMessage = (request: Request | undefined): PeerMessage | undefined => {
  if (request === undefined || !('command' in request) || request.command !== PEER_MESSAGE) return undefined;
  const [subcommand, fields = '', ...payload] = request.args;
  if (subcommand !== SUBCOMMAND) return undefined;
  try {
    return { ...header.parse(JSON.parse(Buffer.from(fields, 'latin1').toString())), payload };
  } catch {
    return undefined;
  }
};

/** Events from the local replica to its node's Redis server, delivered synchronously and in log order. */
export class PeerChannel {
  readonly messages$ = new Subject<PeerMessage>();
  /** Emits when a snapshot replaces the state, which means that log entries were skipped or will be executed again. */
  readonly gaps$ = new Subject<void>();
  /** Returns the state of the local replica; undefined if the node has none. */
  replica: () => Pick<Databases, 'subscribers' | 'dataSize' | 'memoryLimits'> | undefined = () => undefined;

  /**
   * Returns the server processes whose pub/sub subscribers are currently counted in the replicated state, so that unreachable ones can be
   * reported as down.
   */
  countedNodes(): readonly Origin[] {
    return this.replica()?.subscribers.active() ?? [];
  }
}

/**
 * The store's state machine, extended to notify the local Redis server through a `PeerChannel`: of messages from other nodes' servers, and
 * of snapshots that replace the state.
 */
export class ObservedMachine extends KeyValueMachine {
  readonly #replica = (): Databases => this.databases;

  constructor(
    localListeners: LocalListeners | undefined,
    private readonly channel: PeerChannel,
  ) {
    super(localListeners);
    channel.replica = this.#replica;
  }

  override apply(requests: Requests, at: LogPosition): readonly Reply[] {
    // The framework also creates short-lived instances of this machine, for example to replay recent commands, and their constructor takes
    // over the callback. Point it back at this instance, so that the channel does not keep a temporary one.
    this.channel.replica = this.#replica;
    const replies = super.apply(requests, at);
    const message = decodePeerMessage(requests[0]);
    if (message !== undefined) this.channel.messages$.next(message);
    return replies;
  }

  protected override replaceState(databases: Databases): void {
    super.replaceState(databases);
    this.channel.gaps$.next();
  }
}
