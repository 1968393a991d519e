import type { ActorContext } from '../../actor/actor.js';
import type { Effects } from '../../actor/effect.js';
import { StorageError } from '../../errors.js';
import type { Diagnosed, ObstacleDiagnosis } from '../../text/diagnosis.js';
import { lagAllowanceMs } from '../lag-allowance.js';
import { type DataEpoch, type DataEpochs, includesEpoch, lastEpochOf, NO_EPOCHS } from './data-epochs.js';
import type { Enrol, Enrolled, EnrolTimer } from './messages.js';

/** Max retry interval in ms for requests whose replies nothing waits for. */
const MAX_RETRY_INTERVAL_MS = 10_000;

/**
 * How many acceptors must have recorded a node. 'a majority' requires a majority of formed acceptors. 'either' also accepts a record at all
 * acceptors, and applies to an acceptor that was never formed and to a ballot owner. (`form` in `../../specification/enrolment/specification.ts`)
 */
export type EnrolmentQuorum = 'a majority' | 'either';

/**
 * Obtains a node's right to vote or lead, and detects lost or rolled-back disks. The node asks the acceptors to record durably which data
 * it has, and learns whether that matches their earlier records. (`RULES.md` §10)
 *
 * *Formation* happens once, at bootstrap: every acceptor records the node's generation, which was drawn when its data was created. A node
 * that returns under its old name without its old data finds another generation on record, and does not vote: if an empty acceptor voted,
 * quorums would no longer overlap. A node that was down when the others were formed is formed later, by a majority of formed acceptors.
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
  readonly #agreed = new Set<string>();
  /** The members of `#agreed` that are formed. */
  readonly #formed = new Set<string>();
  /** The members of `#agreed` that may vote, so their records are permanent. */
  readonly #admitted = new Set<string>();
  /** The acceptors that have sent this node a request since the epoch started. */
  readonly #met = new Set<string>();
  #granted = false;
  #refused = false;
  #pause: number;

  /**
   * `acceptors` are the nodes to ask, `needs` is how many must agree, and `retry` is the time in ms after which an unanswered request is
   * resent. An acceptor's `Enrolment` belongs to its `Admission`; a ballot owner has its own.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<Enrol | EnrolTimer>,
    private readonly acceptors: readonly string[],
    private readonly needs: EnrolmentQuorum,
    private readonly retry: number,
    /** The acceptor's epochs, including the current one. Empty for a leader. */
    private epochs: DataEpochs = NO_EPOCHS,
    /** The generation of each acceptor that joined after formation. Older data may exist under the same name. */
    private readonly newcomers: ReadonlyMap<string, string> = new Map(),
    private readonly timer = 'enrol',
  ) {
    this.#pause = retry;
  }

  /** True once enough acceptors have recorded the data that this node started with. */
  get granted(): boolean {
    return this.#granted;
  }

  /** True if an acceptor has another generation on record for this node. */
  get refused(): boolean {
    return this.#refused;
  }

  /** True if every acceptor may vote, and has recorded this node's generation and last epoch. */
  get complete(): boolean {
    return this.#admitted.size === this.acceptors.length;
  }

  /** Sends `Enrol` to every acceptor that has not agreed yet, and schedules a retry. */
  ask(): void {
    this.#show();
    if (this.complete && this.#granted) return;
    const done = this.#granted ? this.#admitted : this.#formed;
    for (const node of this.acceptors) if (!done.has(node)) this.#ask(node);
    this.#askIn(this.#granted ? Math.min(2 * this.#pause, MAX_RETRY_INTERVAL_MS) : this.retry);
  }

  /** Treats the enrolment as granted and stops asking, because the replies are no longer needed. */
  end(): void {
    this.#granted = true;
    this.effects.stopTimer(this.timer);
    this.#show();
  }

  /** Restarts the enrolment for a new epoch, the last of `epochs`. */
  begin(epochs: DataEpochs): void {
    this.epochs = epochs;
    if (this.complete) this.#pause = this.retry;
    this.#agreed.clear();
    this.#formed.clear();
    this.#admitted.clear();
    this.#met.clear();
    this.ask();
  }

  /**
   * Notes a message from `node`, which may have missed the request. Resends the request: immediately the first time, after a short delay
   * later on.
   */
  met(node: string): void {
    if (!this.acceptors.includes(node) || this.#admitted.has(node)) return;
    if (!this.#met.has(node)) this.#ask(node);
    else if (this.#pause > this.retry) this.#askIn(this.retry);
    this.#met.add(node);
  }

  /**
   * Counts an acceptor's reply. Its record stays true, so a reply counts however late it is and whichever request it answers. Throws
   * `StorageError` (`OLD_DATA`).
   */
  answered(node: string, { generation, recorded, formed: isFormed, admitted, by, changes }: Enrolled): void {
    if (!this.acceptors.includes(node) || by !== this.newcomers.get(node)) return;
    const formed = isFormed || by !== undefined;
    // A cluster is formed only once. After a reconfiguration, only formed acceptors know who the founding members were.
    if (changes !== undefined && !formed && node !== this.context.self.node) return;
    if (generation !== this.context.generation) return this.#refuse(node, generation);
    const last = lastEpochOf(this.epochs);
    if (last.epoch > 0) {
      if (!includesEpoch(this.epochs, recorded)) {
        // An acceptor that lost its data may have recorded a delayed request from a stale copy, which the others had refused.
        if (!formed) return;
        throw oldData(this.context, last, node, recorded);
      }
      if (recorded.epoch < last.epoch) return;
    }
    this.#agreed.add(node);
    if (formed) this.#formed.add(node);
    if (admitted) this.#admitted.add(node);
    const { needs, acceptors } = this;
    // form: all have it on record, or a majority of those that were formed
    const all = needs === 'either' && this.#agreed.size === acceptors.length;
    this.#granted ||= all || 2 * this.#formed.size > acceptors.length;
    if (this.complete && this.#granted) this.effects.stopTimer(this.timer);
    this.#show();
  }

  /**
   * Updates the gauges: which acceptors this node waits for, and whether the group may never have been bootstrapped (`GroupStatus.isNew`).
   */
  #show(): void {
    const { gauges } = this.context;
    gauges.unformed = !this.#granted && !this.#refused && this.needs === 'either' && this.#formed.size === 0;
    const obstacle = this.#obstacle();
    gauges.obstacle = obstacle?.text;
    gauges.obstacleDiagnosis = obstacle?.diagnosis;
  }

  #obstacle(): Diagnosed<ObstacleDiagnosis> | undefined {
    if (this.#granted || this.#refused) return undefined;
    if (this.needs === 'a majority') return this.#laterStart();
    if (this.#isAcceptor && this.#formed.size === 0) return this.#firstStart();
    // Do not mention a first start, because the cluster may have been formed long ago.
    const nodes = this.#silent;
    return { text: `waiting for ${listed(nodes)} to answer`, diagnosis: { code: 'AWAITING_VOTERS', nodes } };
  }

  /** True if this enrolment belongs to an acceptor. Only acceptors have epochs. */
  get #isAcceptor(): boolean {
    return lastEpochOf(this.epochs).epoch > 0;
  }

  get #silent(): readonly string[] {
    return this.acceptors.filter((node) => !this.#agreed.has(node));
  }

  #firstStart(): Diagnosed<ObstacleDiagnosis> {
    const missing = this.#silent;
    const who = `${listed(missing)}, which ${missing.length === 1 ? 'has' : 'have'} never run this group`;
    const text = `waiting for ${who}: the first start needs every voting node once (${this.acceptors.join(', ')}); later starts need a majority`;
    return { text, diagnosis: { code: 'AWAITING_BOOTSTRAP', nodes: missing } };
  }

  #laterStart(): Diagnosed<ObstacleDiagnosis> {
    const { acceptors } = this;
    const newcomers = acceptors.filter((node) => this.#agreed.has(node) && !this.#formed.has(node));
    const missing = this.#silent;
    const need = Math.floor(acceptors.length / 2) + 1;
    const text = [
      `${this.#formed.size} of ${acceptors.length} voting nodes can vote, and ${need} are needed`,
      ...(missing.length > 0 ? [`waiting for ${listed(missing)}`] : []),
      ...(newcomers.length > 0 ? [`${listed(newcomers)} may not vote, because of lost data`] : []),
    ].join('; ');
    return {
      text,
      diagnosis: newcomers.length > 0 ? { code: 'VOTERS_LOST_DATA', nodes: newcomers } : { code: 'AWAITING_VOTERS', nodes: missing },
    };
  }

  #ask(node: string): void {
    const { context, epochs } = this;
    this.effects.send(context.address('acceptor', node), { kind: 'enrol', generation: context.generation, epochs });
  }

  #askIn(pause: number): void {
    this.#pause = pause;
    // Back off further while the node lags: with a thousand groups, retries would only add to the lag.
    this.effects.startTimer(this.timer, pause + 2 * lagAllowanceMs(this.context), { kind: 'enrolTimer' });
  }

  #refuse(node: string, generation: string): void {
    if (this.#refused) return;
    this.#refused = true;
    this.#show();
    const { self } = this.context;
    const reason = `the data of node ${self.node} was lost or replaced, so it must not vote under this name (its data has generation ${this.context.generation}, but ${node} has ${generation} on record). It only learns, and the other nodes serve without it. Restore its data; or, if all groups support membership changes, admit it with its new data: node.members.change({ replace: ['${self.node}'] }), see docs/membership.md. (memoryStorage() loses its data at every restart: voting nodes need a storage on disk.)`;
    this.effects.notify({ event: 'generation refused', by: node, reason });
  }
}

/** Formats names as "a", "a and b" or "a, b and c". */
const listed = (nodes: readonly string[]): string => [nodes.slice(0, -1).join(', '), ...nodes.slice(-1)].filter(Boolean).join(' and ');

const oldData = ({ self: { node, group } }: ActorContext, last: DataEpoch, by: string, { epoch }: DataEpoch): StorageError =>
  new StorageError(
    'OLD_DATA',
    `the data of node ${node} is an old copy: it lacks the node's later promises and votes (in group ${group} the data ends in epoch ${last.epoch}, and does not contain the epoch ${epoch} that ${by} has on record). The node must not vote, or acknowledged commands could be lost; the other nodes serve without it. Restore its newest data. If that is lost, start the node with an empty directory and replace it (docs/membership.md). Only if a majority of the nodes stops with this error and has no newer data, restore a new cluster from the copies (docs/backup.md)`,
  );
