import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/react.js';
import { concatBytes } from '../../../../encoding/concat-bytes.js';
import type { ChangesRead, Executed, FollowTimer, MultiPaxosMessage, ReadChanges } from '../../messages.js';
import type { Placement } from '../../placement.js';
import { LONG_POLL_TIMEOUT_MS } from './change-feed-server.js';
import type { ChangeFeedCursor } from './cursors.js';

/** Time in ms without a reply from any learner after which a read fails. */
const READ_TIMEOUT_MS = 30_000;

/** A page request in flight. */
interface PageRequest {
  readonly id: number;
  readonly reading: ChangeFeedCursor;
  readonly slot: number;
  parts: readonly Uint8Array[];
  /** Number of bytes received so far in `parts`. */
  at: number;
  /** The learner being asked (`donor`), and when the request was sent (`askedAt`). */
  donor: string;
  askedAt: number;
  readonly begun: number;
  /** The learners that have evicted these changes (`forgetful`), and the ones that did not reply (`silent`). */
  readonly forgetful: Set<string>;
  readonly silent: Set<string>;
}

/**
 * Fetches change-feed pages for the clients on a proposer's node: from the local learner if there is one, otherwise from any learner that
 * still has them.
 */
export class ChangePageFetcher implements Role<ReadChanges | Executed | FollowTimer> {
  readonly #asked = new Map<number, PageRequest>();
  /**
   * For each reader, the id by which learners know it, and the learner that served it last. A weak map, because a reader that leaves while
   * this node is overloaded cannot announce it.
   */
  readonly #readers = new WeakMap<ChangeFeedCursor, { readonly id: number; donor: string | undefined }>();
  #looking = false;

  /** `retry` is the time in ms within which a learner with data should reply. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly placement: Pick<Placement, 'learners'>,
    private readonly retry: number,
  ) {}

  readChanges({ reading, slot }: ReadChanges): void {
    let reader = this.#readers.get(reading);
    if (slot === undefined) {
      if (reader !== undefined) this.#asked.delete(reader.id);
      this.#readers.delete(reading);
      return;
    }
    if (reader === undefined) this.#readers.set(reading, (reader = { id: this.context.random.uint32(), donor: undefined }));
    const begun = this.context.now();
    const { id } = reader;
    const asked: PageRequest = {
      ...{ id, reading, slot, parts: [], at: 0, donor: '', askedAt: begun, begun },
      ...{ forgetful: new Set<string>(), silent: new Set<string>() },
    };
    this.#asked.set(id, asked);
    this.#askAny(asked, reader.donor);
  }

  executed({ reader, slot, at, size, first, next, end, bytes }: Executed, { node }: Address): void {
    const asked = this.#asked.get(reader);
    if (asked?.slot !== slot || asked.donor !== node || asked.at !== at) return;
    if (first > slot) {
      asked.forgetful.add(node);
      return this.#askAny(asked);
    }
    asked.parts = [...asked.parts, bytes];
    asked.at += bytes.length;
    if (asked.at < size) return this.#ask(asked, node);
    // After an empty page from a remote learner, try another: that one may be cut off and lagging.
    const isUseful = next > slot || node === this.context.self.node;
    const known = this.#readers.get(asked.reading);
    if (known !== undefined) known.donor = isUseful ? node : this.#after(node);
    this.#tell(asked, { next, end, bytes: concatBytes(asked.parts) });
  }

  followTimer(): void {
    this.#looking = false;
    const now = this.context.now();
    for (const asked of this.#asked.values()) {
      if (now < asked.askedAt + LONG_POLL_TIMEOUT_MS + 2 * this.retry) continue;
      if (now >= asked.begun + READ_TIMEOUT_MS) {
        this.#tell(asked, 'silent');
        continue;
      }
      asked.silent.add(asked.donor);
      this.#askAny(asked);
    }
    this.#lookLater();
  }

  /** Asks a learner that has not failed this request yet, preferring `first`, which defaults to this node. */
  #askAny(asked: PageRequest, first = this.context.self.node): void {
    const { forgetful, silent } = asked;
    const { learners } = this.placement;
    const left = learners.filter((node) => !forgetful.has(node) && !silent.has(node));
    if (left.length === 0 && forgetful.size > 0) return this.#tell(asked, 'forgotten');
    if (left.length === 0) silent.clear();
    const among = left.length === 0 ? learners : left;
    const preferred = among.includes(first) ? first : among[asked.id % among.length];
    asked.parts = [];
    asked.at = 0;
    if (preferred !== undefined) this.#ask(asked, preferred);
    this.#lookLater();
  }

  #ask(asked: PageRequest, donor: string): void {
    asked.donor = donor;
    asked.askedAt = this.context.now();
    const { id: reader, slot, at } = asked;
    this.effects.send(this.context.address('learner', donor), { kind: 'executedRequest', reader, slot, at });
  }

  #after(node: string): string | undefined {
    const { learners } = this.placement;
    return learners[(learners.indexOf(node) + 1) % learners.length];
  }

  #tell(asked: PageRequest, found: ChangesRead['found']): void {
    this.#asked.delete(asked.id);
    this.effects.send(this.context.address('client'), { kind: 'changesRead', reading: asked.reading, found });
  }

  #lookLater(): void {
    if (this.#looking || this.#asked.size === 0) return;
    this.#looking = true;
    this.effects.startTimer('follow', LONG_POLL_TIMEOUT_MS, { kind: 'followTimer' });
  }
}
