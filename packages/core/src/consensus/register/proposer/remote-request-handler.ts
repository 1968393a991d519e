import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { errorFrom } from '../../../errors.js';
import { msgpack } from '../../../replication/codec.js';
import { clockNow } from '../../calls/remote-deadline.js';
import type { RegisterCall } from '../client/register-call.js';
import { encodeText } from '../key-validation.js';
import type { RegisterMessage, RemoteCallRequest, Reply, Settlement } from '../messages.js';
import { READ } from '../named-changes.js';
import { type CachedResponse, RequestDeduplicator } from './request-deduplicator.js';

export type RequestedCall = Pick<RegisterCall, 'key' | 'work' | 'deadline' | 'operation'>;

/**
 * Serves callers on nodes without a proposer. Each request runs at most once per incarnation of this proposer. A caller must name that
 * incarnation, so that it can detect a new one, which does not know which requests were run.
 */
export class RemoteRequestHandler {
  readonly #requestDeduplicator = new RequestDeduplicator();
  readonly #results = msgpack<unknown>();
  /**
   * A random, nonzero id that remote requests must name. It changes at each start and whenever the response cache is cleared, so that a
   * repeated request is not run again after its cached response is gone.
   */
  #incarnation: number;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    private readonly run: (requestedCall: RequestedCall, settle: (settlement: Settlement) => void) => void,
  ) {
    this.#incarnation = newIncarnation(context);
  }

  request(request: RemoteCallRequest, from: Address): void {
    const { incarnation, timeoutMs, key, change, query, argument } = request;
    const now = this.context.now();
    // Run the request only if it names this incarnation (process run) of the proposer. Otherwise reply with the incarnation id, which a
    // caller that does not know it requests by sending 0.
    // Spec rule "begin: in the life that the request names"
    if (incarnation !== this.#incarnation) return this.#sendIncarnation(from, request);
    if (this.#requestDeduplicator.isFull(from, request)) {
      this.#requestDeduplicator.clear();
      this.#incarnation = newIncarnation(this.context);
      return this.#sendIncarnation(from, request);
    }
    const result = this.#requestDeduplicator.register(from, request, now);
    if (result === undefined) return;
    if (result === 'too late') return this.#sendIncarnation(from, request);
    if (result !== 'new') return this.#reply(from, request, result);
    const { until: deadline = now + timeoutMs } = request;
    this.run({ key, work: { change, query, argument }, deadline }, (settlement) => {
      const response = this.#responseOf(settlement, change === READ);
      this.#requestDeduplicator.cacheResponse(from, request, response);
      this.#reply(from, request, response);
    });
  }

  #responseOf(settlement: Settlement, isRead: boolean): CachedResponse {
    if (settlement.status !== 'done')
      return { status: settlement.status === 'overloaded' ? 'refused' : settlement.status, result: encodeText(settlement.reason) };
    try {
      return { status: 'done', result: this.#results.encode(settlement.value).slice() };
    } catch (error) {
      const reason = `it was executed, but its result cannot be sent: ${errorFrom(error).message}`;
      return { status: isRead ? 'refused' : 'unknown', result: encodeText(reason) };
    }
  }

  #sendIncarnation(to: Address, request: RemoteCallRequest): void {
    this.#reply(to, request, { status: 'other life', result: NO_BYTES });
  }

  #reply({ node }: Address, { caller, id, until }: RemoteCallRequest, response: Pick<Reply, 'status' | 'result'>): void {
    const to = this.context.address('caller', node);
    const incarnation = this.#incarnation;
    // Send this proposer's clock reading before the reply. Callers of older versions, which set no deadline on this clock (`until`), get it
    // only together with the incarnation id.
    if (until !== undefined || response.status === 'other life')
      this.effects.send(to, { kind: 'clockIs', incarnation, clock: clockNow(this.context) });
    this.effects.send(to, { kind: 'reply', caller, id, incarnation, ...response });
  }
}

const NO_BYTES = new Uint8Array();

const newIncarnation = ({ random }: ActorContext): number => random.uint32() || 1;
