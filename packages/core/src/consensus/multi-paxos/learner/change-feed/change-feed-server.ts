import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/role.js';
import { encodeBatches } from '../../../../replication/log/executed-batch-codec.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import { PROBE_OFFSET } from '../../messages/watches.js';
import type { ChangePageRequest, LongPollTimer, MoreExecuted, MultiPaxosMessage } from '../../messages.js';
import { MESSAGE_CHUNK_BYTES } from '../../shared/message-size-limits.js';
import { LONG_POLL_TIMEOUT_MS } from '../../shared/report-intervals.js';

/** Max number of waiting readers. Further readers get an empty page immediately, and ask again. */
const MAX_WAITING_READERS = 10_000;

interface PendingPoll {
  readonly sender: Address;
  readonly request: ChangePageRequest;
  readonly since: number;
}

/**
 * Change-feed server: sends readers the batches that a learner has executed, one page per request, with long polling. It keeps no state
 * about readers except their pending requests.
 */
export class ChangeFeedServer implements Role<ChangePageRequest | MoreExecuted | LongPollTimer> {
  /** The pending requests of readers that are up to date, by node and reader id. */
  readonly #waiting = new Map<string, PendingPoll>();

  /** `ungatedEffects` sends what shows nothing of the state, and so need not wait for its confirmation. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'changes' | 'health'>,
    private readonly ungatedEffects = effects,
  ) {}

  [Kind.changePageRequest](request: ChangePageRequest, sender: Address): void {
    if (request.at === PROBE_OFFSET) return this.#answerProbe(request, sender);
    this.replica.changes.hasConsumers = true;
    // Ignore the request while this replica may have diverged. The reader retries, here or elsewhere.
    if (!this.replica.health.isTrusted) return;
    const key = `${sender.node} ${request.reader}`;
    this.#waiting.delete(key);
    if (!this.#mustWait(request) || this.#waiting.size >= MAX_WAITING_READERS) return this.#sendPage(request, sender);
    this.#waiting.set(key, { sender, request, since: this.context.now() });
    if (this.#waiting.size > 1) return;
    this.#awaitNextBatch();
    this.effects.startTimer('nothing', LONG_POLL_TIMEOUT_MS, { kind: Kind.longPollTimer });
  }

  moreExecuted(): void {
    this.#answerDuePolls(({ request }) => !this.#mustWait(request));
    // Readers that are ahead of this learner are still waiting, so subscribe to the next executed batch too.
    if (this.#waiting.size > 0) this.#awaitNextBatch();
  }

  [Kind.longPollTimer](): void {
    const latest = this.context.now() - LONG_POLL_TIMEOUT_MS / 2;
    this.#answerDuePolls(({ since }) => since <= latest);
    if (this.#waiting.size > 0) this.effects.startTimer('nothing', LONG_POLL_TIMEOUT_MS / 2, { kind: Kind.longPollTimer });
  }

  #answerProbe({ reader, slot, at }: ChangePageRequest, sender: Address): void {
    this.ungatedEffects.send(sender, {
      kind: Kind.changePageChunk,
      reader,
      slot,
      at,
      size: 0,
      first: 0,
      next: 0,
      end: 0,
      bytes: new Uint8Array(),
    });
  }

  #mustWait({ slot }: ChangePageRequest): boolean {
    const { first, last = -1 } = this.replica.changes;
    return slot >= first && slot > last;
  }

  #awaitNextBatch(): void {
    this.replica.changes.onNextBatch(() => this.effects.send(this.context.self, { kind: Kind.moreExecuted }));
  }

  #answerDuePolls(isDue: (pendingPoll: PendingPoll) => boolean): void {
    if (!this.replica.health.isTrusted) return;
    for (const [key, pendingPoll] of this.#waiting) {
      if (!isDue(pendingPoll)) continue;
      this.#waiting.delete(key);
      this.#sendPage(pendingPoll.request, pendingPoll.sender);
    }
  }

  #sendPage({ reader, slot, at }: ChangePageRequest, sender: Address): void {
    const { changes, next: end } = this.replica;
    const { first } = changes;
    const batches = slot < first ? [] : changes.from(slot, MESSAGE_CHUNK_BYTES);
    const last = batches.at(-1)?.slot;
    // If the page includes the newest batch, move the reader to the end of the executed log, past any later slots that hold no commands.
    const hasMore = last !== undefined && last !== changes.last;
    const next = hasMore ? last + 1 : Math.max(slot, end);
    const page = encodeBatches(batches);
    const bytes = page.subarray(at, at + MESSAGE_CHUNK_BYTES);
    this.effects.send(sender, { kind: Kind.changePageChunk, reader, slot, at, size: page.length, first, next, end, bytes });
  }
}
