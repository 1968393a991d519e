import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { StorageError } from '../../errors.js';
import type { EnrolmentGauges } from '../../status/built-in-gauges.js';
import type { Diagnosed, ObstacleDiagnosis } from '../../status/diagnosis-codes.js';
import { emitEvent } from '../../status/events.js';
import { lagAllowanceMs } from '../lag-timeout-extension.js';
import { type DataEpoch, type DataEpochs, includesEpoch, lastEpochOf, NO_EPOCHS } from './data-epochs.js';
import type { DataDirectoryRecorded, RecordDataDirectory, RecordDataDirectoryRetryTimer } from './messages.js';

/**
 * Max backoff in ms for resending this node's registration request (`RecordDataDirectory`) to acceptors that have not confirmed it, after enough others
 * have already granted the right to vote.
 */
const MAX_RETRY_INTERVAL_MS = 10_000;

/**
 * How many acceptors must have registered a node's data directory before the node may vote or lead. 'a majority' counts only acceptors that
 * are established voters themselves. 'either' is also satisfied by all acceptors, established or not, as at bootstrap; new acceptors,
 * leaders and proposers use it; 'all' is its former name. (`form` in `../../specification/enrolment/specification.ts`)
 */
export type EnrolmentQuorum = 'a majority' | 'either' | 'all';

/**
 * Obtains a node's right to vote or lead, and detects lost or rolled-back disks. The node asks the acceptors to record durably which data
 * it has, and learns whether that matches their earlier records. (`RULES.md` §10)
 *
 * *Formation* happens once, at bootstrap: every acceptor records the node's generation, which was drawn when its data was created. A node
 * that returns under its old name without its old data finds another generation on record, and does not vote: if an empty acceptor voted,
 * quorums would no longer overlap. A node that was down when the others were formed is formed later, by a majority of formed acceptors.
 * Only such a majority can form a node that has recorded a loss of its data, because the other acceptors may have lost theirs too.
 *
 * *Admission* happens at each start of an acceptor: a majority records its new epoch. The acceptor itself counts, but unformed acceptors do
 * not, because an acceptor that lost its data has lost its records too. If a recorded epoch is missing from the node's data, the data is a
 * stale copy that lacks promises and votes.
 *
 * The acceptor keeps asking until every other acceptor has replied while itself allowed to vote. A late one may have recorded such an epoch
 * although the first to reply had not, and the records of a refused copy are lost when the newest data returns. Later epochs are recorded
 * in the same way, but nothing waits for that.
 */
export class Enrolment {
  /** @internal See `RecordDataDirectory.lastChosen`. */
  lastChosen: number | undefined;
  readonly #agreed = new Set<string>();
  /**
   * The established voters among the acceptors that have registered this node's data directory. Once they are a majority of all acceptors,
   * this node may vote or lead.
   */
  readonly #formed = new Set<string>();
  /**
   * The acceptors that have recorded this node's data and may vote themselves. Their data is not a stale copy, so their records are
   * permanent.
   */
  readonly #admitted = new Set<string>();
  /**
   * The acceptors that have sent this node a registration request (`RecordDataDirectory`) since this registration began. An acceptor's first request
   * shows that it is up, so this node resends its own request to that acceptor immediately.
   */
  readonly #contacted = new Set<string>();
  #granted = false;
  #refused = false;
  #retryDelayMs: number;

  /**
   * Prepares to register this node's data directory with `acceptors`, of which `needs` must confirm. Unanswered requests are resent after
   * `retryMs`. For an acceptor, `VoterAdmission` creates this object; a leader or proposer creates its own.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RecordDataDirectory | RecordDataDirectoryRetryTimer>,
    private readonly acceptors: readonly string[],
    private readonly needs: EnrolmentQuorum,
    private readonly retryMs: number,
    /** The history of the acceptor's data, by which others detect a rolled-back disk. Empty for a leader. */
    private epochs: DataEpochs = NO_EPOCHS,
    /**
     * The data directory id (generation) of each acceptor that joined after bootstrap. Replies must carry it, because an older node may
     * exist under the same name.
     */
    private readonly newcomers: ReadonlyMap<string, string> = new Map(),
    private readonly timer = 'enrol',
  ) {
    this.#retryDelayMs = retryMs;
  }

  /** True once enough acceptors have recorded the data that this node started with. */
  get granted(): boolean {
    return this.#granted;
  }

  /**
   * True if an acceptor has a different data directory id (generation) on record for this node, whose data must have been lost or replaced.
   */
  get refused(): boolean {
    return this.#refused;
  }

  /**
   * True once registration is finished: every acceptor is allowed to vote, and has recorded this node's data directory id and the latest
   * period of its data's history (`DataEpoch`).
   */
  get complete(): boolean {
    return this.#admitted.size === this.acceptors.length;
  }

  /** @internal True if too few of the acceptors are among `founders` for the majority that confirms this node's data. */
  lacksFounders(founders: readonly string[]): boolean {
    return 2 * this.acceptors.filter((node) => founders.includes(node)).length <= this.acceptors.length;
  }

  /** Asks the acceptors that have not confirmed this node's data yet to record it, and schedules a retry. */
  requestFromAcceptors(): void {
    this.#updateGauges();
    if (this.complete && this.#granted) return;
    const done = this.#granted ? this.#admitted : this.#formed;
    for (const node of this.acceptors) if (!done.has(node)) this.#sendRequest(node);
    this.#scheduleRetry(this.#granted ? Math.min(2 * this.#retryDelayMs, MAX_RETRY_INTERVAL_MS) : this.retryMs);
  }

  /**
   * Grants the right to vote or lead without waiting for the acceptors, and stops asking them, because their replies are no longer needed.
   */
  grantWithoutReplies(): void {
    this.#granted = true;
    this.effects.stopTimer(this.timer);
    this.#updateGauges();
  }

  /** Discards all replies, and asks the acceptors to record a new epoch (a period of the data's history), the last of `epochs`. */
  requestNewEpoch(epochs: DataEpochs): void {
    this.epochs = epochs;
    if (this.complete) this.#retryDelayMs = this.retryMs;
    this.#agreed.clear();
    this.#formed.clear();
    this.#admitted.clear();
    this.#contacted.clear();
    this.requestFromAcceptors();
  }

  /**
   * Notes a message from `node`, which may have missed this node's request to record its data. Resends that request: immediately the first
   * time, after a short delay later on.
   */
  onContact(node: string): void {
    if (!this.acceptors.includes(node) || this.#admitted.has(node)) return;
    if (!this.#contacted.has(node)) this.#sendRequest(node);
    else if (this.#retryDelayMs > this.retryMs) this.#scheduleRetry(this.retryMs);
    this.#contacted.add(node);
  }

  /**
   * Handles an acceptor's reply to `RecordDataDirectory`, and grants or refuses the right to vote or lead. A reply counts however late it is and
   * whichever request it answers, because what the acceptor recorded stays true. Throws `StorageError` (`OLD_DATA`) if this node's data is
   * a stale copy.
   */
  onAcceptorReply(node: string, { generation, recorded, formed: isFormed, admitted, by, changes }: DataDirectoryRecorded): void {
    if (!this.acceptors.includes(node) || by !== this.newcomers.get(node)) return;
    const formed = isFormed || by !== undefined;
    // Once the membership has changed, ignore replies from other acceptors that never became voters: they do not know the founding members,
    // and counting them could bootstrap the cluster a second time.
    if (changes !== undefined && !formed && node !== this.context.self.node) return;
    if (generation !== this.context.generation) {
      // If only formed acceptors can admit this node, only they can refuse it. An emptied one may have recorded another empty directory.
      if (formed || this.#mayBootstrap) return this.#refuseVote(node, generation);
      this.#agreed.add(node);
      return this.#updateGauges();
    }
    const last = lastEpochOf(this.epochs);
    if (last.epoch > 0) {
      if (!includesEpoch(this.epochs, recorded)) {
        // The replying acceptor has seen data of this node that the current disk lacks. Treat the disk as stale only if that acceptor is an
        // established voter: one that lost its own data may have recorded a delayed request from a stale copy that the others had refused.
        if (!formed) return;
        throw staleDataError(this.context, last, node, recorded);
      }
      if (recorded.epoch < last.epoch) return;
    }
    this.#agreed.add(node);
    if (formed) this.#formed.add(node);
    if (admitted) this.#admitted.add(node);
    const { acceptors } = this;
    // Grant the right to vote or lead once this node's data directory is registered with a majority of acceptors that are established
    // voters or, for a new node, with all acceptors.
    // Spec rule "form: all have it on record, or a majority of those that were formed"
    // Spec rule "form: after a recorded loss, only a majority of formed acceptors counts"
    const all = this.#mayBootstrap && this.#agreed.size === acceptors.length;
    this.#granted ||= all || 2 * this.#formed.size > acceptors.length;
    if (this.complete && this.#granted) this.effects.stopTimer(this.timer);
    this.#updateGauges();
  }

  /** True if the replies of all acceptors suffice, although they are not formed. */
  get #mayBootstrap(): boolean {
    return this.needs !== 'a majority' && !this.context.mayHaveLostData;
  }

  /** False if the group is known to have formed, or if all acceptors have replied and it still cannot form. */
  get #mayBeNew(): boolean {
    return this.needs !== 'a majority' && this.#agreed.size < this.acceptors.length;
  }

  /** `unformed` is the source of `GroupStatus.isNew`: the group may never have been bootstrapped. */
  #updateGauges(): void {
    const gauges: EnrolmentGauges = this.context.gauges;
    gauges.unformed = !this.#granted && !this.#refused && this.#mayBeNew && this.#formed.size === 0;
    const obstacle = this.#blockedReason();
    gauges.obstacle = obstacle?.text;
    gauges.obstacleDiagnosis = obstacle?.diagnosis;
  }

  #blockedReason(): Diagnosed<ObstacleDiagnosis> | undefined {
    if (this.#granted || this.#refused) return undefined;
    if (!this.#mayBeNew) return this.#restartBlockedReason();
    if (this.#isAcceptor && this.#formed.size === 0) return this.#bootstrapBlockedReason();
    // Name only the silent acceptors in the status text, without advice on bootstrapping: the cluster may have been formed long ago.
    const nodes = this.#unansweredNodes;
    return { text: `waiting for ${formatNames(nodes)} to answer`, diagnosis: { code: 'AWAITING_VOTERS', nodes } };
  }

  get #isAcceptor(): boolean {
    return lastEpochOf(this.epochs).epoch > 0;
  }

  get #unansweredNodes(): readonly string[] {
    return this.acceptors.filter((node) => !this.#agreed.has(node));
  }

  #bootstrapBlockedReason(): Diagnosed<ObstacleDiagnosis> {
    const missing = this.#unansweredNodes;
    const who = `${formatNames(missing)}, which ${missing.length === 1 ? 'has' : 'have'} never run this group`;
    const text = `waiting for ${who}: the first start needs every voting node once (${this.acceptors.join(', ')}); later starts need a majority`;
    return { text, diagnosis: { code: 'AWAITING_BOOTSTRAP', nodes: missing } };
  }

  #restartBlockedReason(): Diagnosed<ObstacleDiagnosis> {
    const { acceptors } = this;
    const newcomers = acceptors.filter((node) => this.#agreed.has(node) && !this.#formed.has(node));
    const missing = this.#unansweredNodes;
    const need = Math.floor(acceptors.length / 2) + 1;
    const text = [
      `${this.#formed.size} of ${acceptors.length} voting nodes can vote, and ${need} are needed`,
      ...(missing.length > 0 ? [`waiting for ${formatNames(missing)}`] : []),
      ...(newcomers.length > 0 ? [`${formatNames(newcomers)} may not vote, because of lost data`] : []),
    ].join('; ');
    return {
      text,
      diagnosis: newcomers.length > 0 ? { code: 'VOTERS_LOST_DATA', nodes: newcomers } : { code: 'AWAITING_VOTERS', nodes: missing },
    };
  }

  #sendRequest(node: string): void {
    const { context, epochs, lastChosen } = this;
    this.effects.send(context.address('acceptor', node), {
      kind: 'enrol',
      generation: context.generation,
      epochs,
      ...(lastChosen !== undefined && { lastChosen }),
    });
  }

  #scheduleRetry(delayMs: number): void {
    this.#retryDelayMs = delayMs;
    // Back off further while the node lags: with a thousand groups, retries would only add to the lag.
    this.effects.startTimer(this.timer, delayMs + 2 * lagAllowanceMs(this.context), { kind: 'synod:recordDataDirectoryRetryTimer' });
  }

  #refuseVote(node: string, generation: string): void {
    if (this.#refused) return;
    this.#refused = true;
    this.#updateGauges();
    const { self } = this.context;
    const reason = `the data of node ${self.node} was lost or replaced, so it must not vote under this name (its data has generation ${this.context.generation}, but ${node} has ${generation} on record). It only learns, and the other nodes serve without it. With automatic joining, a node that has a replica replaces itself. Otherwise restore its data; or, if all groups support membership changes, admit it with its new data: "synod members replace ${self.node}", or node.members.change({ replace: ['${self.node}'] }), see docs/membership.md. A replacement needs a majority of the voting nodes, running with their data; without one, run "synod why". (memoryStorage() loses its data at every restart: voting nodes need a storage on disk.)`;
    emitEvent(this.effects, { event: 'generation refused', by: node, reason });
  }
}

/** Formats names as "a", "a and b" or "a, b and c". */
const formatNames = (nodes: readonly string[]): string => [nodes.slice(0, -1).join(', '), ...nodes.slice(-1)].filter(Boolean).join(' and ');

const staleDataError = ({ self: { node, group } }: ActorContext, last: DataEpoch, by: string, { epoch }: DataEpoch): StorageError =>
  new StorageError(
    'OLD_DATA',
    `the data of node ${node} is an old copy: it lacks the node's later promises and votes (in group ${group} the data ends in epoch ${last.epoch}, and does not contain the epoch ${epoch} that ${by} has on record). The node must not vote, or acknowledged commands could be lost; the other nodes serve without it. Restore its newest data. If that is lost or also rejected, start the node with an empty directory and replace it (docs/membership.md). Only if a majority of the nodes stops with this error and has no newer data, restore a new cluster from the copies (docs/backup.md)`,
  );

/** The error of a node whose data has a chosen entry that the other voters have lost, and replaced. */
export const forkedLogError = (slot: number): StorageError =>
  new StorageError(
    'OLD_DATA',
    `the data of this node has another entry in slot ${slot} than the other nodes have chosen, so some nodes run on old copies, such as volume snapshots of different moments. Each side may have acknowledged writes that the other lacks. Back up the running nodes, stop them, and restore a new cluster from the snapshots of all nodes (docs/backup.md). To give up this node's writes instead, start it with an empty directory and replace it`,
  );
