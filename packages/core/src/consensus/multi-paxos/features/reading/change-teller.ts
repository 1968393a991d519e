import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/react.js';
import { encodedBatches } from '../../../../replication/executed-batches.js';
import type { Replica } from '../../../../replication/replica.js';
import type { ExecutedRequest, MoreExecuted, MultiPaxosMessage, NothingTimer } from '../../messages.js';
import { PIECE_BYTES } from '../../sizes.js';

/** Max time in ms that a long poll is held. The reader then gets an empty page, which shows that this learner is alive. */
export const HOLD = 1000;
/** Max number of waiting readers. Further readers get an empty page immediately, and ask again. */
const MOST_WAITING = 10_000;

interface Waiting {
  readonly asker: Address;
  readonly request: ExecutedRequest;
  readonly since: number;
}

/**
 * Change-feed server: sends readers the batches that a learner has executed, one page per request, with long polling. It keeps no state
 * about readers except their pending requests.
 */
export class ChangeTeller implements Role<ExecutedRequest | MoreExecuted | NothingTimer> {
  /** The pending requests of readers that are up to date, by node and reader id. */
  readonly #waiting = new Map<string, Waiting>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'changes' | 'isInDoubt'>,
  ) {}

  executedRequest(request: ExecutedRequest, asker: Address): void {
    // Ignore the request while this replica may have diverged. The reader retries, here or elsewhere.
    if (this.replica.isInDoubt) return;
    const key = `${asker.node} ${request.reader}`;
    this.#waiting.delete(key);
    if (!this.#mustWait(request) || this.#waiting.size >= MOST_WAITING) return this.#tell(request, asker);
    this.#waiting.set(key, { asker, request, since: this.context.now() });
    if (this.#waiting.size > 1) return;
    this.#watch();
    this.effects.startTimer('nothing', HOLD, { kind: 'nothingTimer' });
  }

  moreExecuted(): void {
    this.#answer(({ request }) => !this.#mustWait(request));
    // Keep watching for the readers that are ahead of this learner.
    if (this.#waiting.size > 0) this.#watch();
  }

  nothingTimer(): void {
    const latest = this.context.now() - HOLD / 2;
    this.#answer(({ since }) => since <= latest);
    if (this.#waiting.size > 0) this.effects.startTimer('nothing', HOLD / 2, { kind: 'nothingTimer' });
  }

  #mustWait({ slot }: ExecutedRequest): boolean {
    const { first, last = -1 } = this.replica.changes;
    return slot >= first && slot > last;
  }

  #watch(): void {
    this.replica.changes.whenMore(() => this.effects.send(this.context.self, { kind: 'moreExecuted' }));
  }

  #answer(isDue: (waiting: Waiting) => boolean): void {
    if (this.replica.isInDoubt) return;
    for (const [key, waiting] of this.#waiting) {
      if (!isDue(waiting)) continue;
      this.#waiting.delete(key);
      this.#tell(waiting.request, waiting.asker);
    }
  }

  #tell({ reader, slot, at }: ExecutedRequest, asker: Address): void {
    const { changes, next: end } = this.replica;
    const { first } = changes;
    const batches = slot < first ? [] : changes.from(slot, PIECE_BYTES);
    const last = batches.at(-1)?.slot;
    // A reader that has the last batch is up to date, even if later slots executed nothing.
    const hasMore = last !== undefined && last !== changes.last;
    const next = hasMore ? last + 1 : Math.max(slot, end);
    const page = encodedBatches(batches);
    const bytes = page.subarray(at, at + PIECE_BYTES);
    this.effects.send(asker, { kind: 'executed', reader, slot, at, size: page.length, first, next, end, bytes });
  }
}
