import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { Roster } from '../members/roster.js';
import type { CatchUp, MultiPaxosMessage, SnapshotAhead, SnapshotRequest } from '../messages.js';
import { PIECE_BYTES } from '../sizes.js';
import type { LogTail } from './log-tail.js';
import { SnapshotSender } from './snapshot-transfer.js';
import type { SnapshotWriter } from './snapshot-writer.js';

/** ms between two times that it tells leaders how fast they may go on. */
const SLOWER_EVERY = 250;

/** Gives other learners what they lack: the entries that it still has, or its whole state, and then what was executed since. (`RULES.md` §4.2) */
export class Donor {
  #sender: SnapshotSender;
  #slowedAt = Number.NEGATIVE_INFINITY;
  /** The learner has told itself to send the next fragment. */
  #isSending = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Replica,
    private readonly tail: LogTail,
    private readonly snapshots: Pick<SnapshotWriter, 'estimate'>,
  ) {
    this.#sender = new SnapshotSender(context.random);
  }

  /** Another learner has everything below `next`. */
  catchUp({ next }: CatchUp, asker: Address): void {
    const entries = next < this.tail.first ? [] : this.tail.from(next, PIECE_BYTES);
    this.tail.askedBy(asker.node, next, entries.length, this.context.now());
    if (next >= this.replica.next) return;
    if (entries.length === 0 && this.replica.isInDoubt) return;
    if (entries.length === 0) return this.effects.send(asker, { kind: 'snapshotOffer', next: this.replica.next });
    this.effects.send(asker, { kind: 'caughtUp', first: next, entries, commit: this.replica.next });
  }

  /** `read`: makes a view of the state. */
  send({ transfer, fragment }: Omit<SnapshotRequest, 'kind'>, asker: Address, read = () => this.replica.snapshot()): void {
    const now = this.context.now();
    const found = this.#sender.fragment(asker.node, transfer, fragment, now, () => ({ next: this.replica.next, pieces: read() }));
    if (found === undefined) return;
    this.tail.keepFor(asker.node, found.next, now);
    if (this.#sender.isAllowed(asker.node)) {
      this.effects.send(asker, { kind: 'snapshotSize', transfer, bytes: Math.max(1, this.snapshots.estimate) });
      this.#sendSoon();
    }
    this.effects.send(asker, found);
  }

  allow(ahead: SnapshotAhead, asker: Address): void {
    const now = this.context.now();
    if (!this.#sender.allow(asker.node, ahead, now))
      return this.effects.send(asker, { kind: 'snapshotSize', transfer: ahead.transfer, bytes: 0 });
    const next = this.#sender.nextOf(asker.node);
    if (next !== undefined) this.tail.keepFor(asker.node, next, now);
    this.#sendSoon();
  }

  /** One at a time: other messages have their turn in between, and none of them can keep it from being sent. */
  sendAhead(): void {
    this.#isSending = false;
    const found = this.#sender.unasked();
    if (found === undefined) return;
    this.effects.send(this.context.address('learner', found.node), found.fragment);
    this.#sendSoon();
  }

  #sendSoon(): void {
    if (!this.#isSending) this.effects.send(this.context.self, { kind: 'sendAhead' });
    this.#isSending = true;
  }

  /** Now and then: keeps nothing more for those who do not ask. */
  letGo(): void {
    const now = this.context.now();
    this.#sender.letGo(now);
    this.tail.letGo(now);
  }

  /** Nobody is to take over more of the state that was being sent: whoever wants one must begin anew. */
  breakOff(): void {
    this.#sender.endAll();
    this.#sender = new SnapshotSender(this.context.random);
  }

  /** More was executed. Others get a state here, and what is chosen meanwhile must not become more than is kept for them. */
  slowDown({ mayLead }: Pick<Roster, 'mayLead'>): void {
    const now = this.context.now();
    const bytes = this.tail.pace(now);
    if (bytes === undefined || now < this.#slowedAt + SLOWER_EVERY) return;
    this.#slowedAt = now;
    for (const node of mayLead) this.effects.send(this.context.address('leader', node), { kind: 'slower', bytes });
  }
}
