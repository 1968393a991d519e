import type { ActorContext } from '../../actor/actor.js';
import type { Address } from '../../actor/address.js';
import type { Effects } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import { exposeGauges } from '../../actor/gauges.js';
import { extended, type Role } from '../../actor/react.js';
import { ConfigurationError } from '../../errors.js';
import type { Diagnosed, NoVoteDiagnosis } from '../../text/diagnosis.js';
import type { EagerCheckpointer } from '../eager-checkpointer.js';
import type { QuorumSystem } from '../quorum.js';
import type { RecordEvent } from '../trace-events.js';
import { type AdmissionState, enrolledRecord, epochRecord, formedRecord, trimEpochsRecord } from './admission-log.js';
import { appendEpoch, includesEpoch, isFull, lastEpochOf, trimEpochs } from './data-epochs.js';
import { Enrolment } from './enrolment.js';
import type { AdmissionMessage, Enrol, Enrolled } from './messages.js';

/** Time in ms from an epoch's first promise or vote to its end. A copy of the data that is older than this can be detected. */
const EPOCH_DURATION_MS = 30_000;

/** The group's acceptors, including this one, and their quorums. */
export interface AdmittedAmong {
  readonly acceptors: readonly string[];
  readonly quorum: Pick<QuorumSystem, 'fingerprint'>;
}

/** Truncation interface of an acceptor that votes in a log. */
export interface TruncatedLog {
  /** Returns the slot below which everything is chosen, held in durable snapshots, and truncated here. */
  truncatedBelow(): number;
  /**
   * Persists, before the first vote, that the log starts at slot `first`, because everything below it is chosen and truncated elsewhere.
   * This happens in a cluster restored from an old cluster's data: only its first node has that data, and the others must not treat the
   * lower slots as free.
   */
  beginAt(first: number): void;
}

/** An acceptor's view of the cluster's membership, for groups that support reconfiguration. */
export interface KnownMembers {
  /** Number of membership changes so far. */
  readonly changes: number;
  /** True if this node joins an existing cluster. It is then not a founding member, though it may have the name of one. */
  readonly joins: boolean;
  /**
   * Returns true if `node` was added or re-added as a voter with this generation and, if `after` is given, later than with generation
   * `after`.
   */
  isNewcomer(node: string, generation: string, after?: string): boolean;
  /**
   * Returns true if this node is known to be still listed as a founding member after `changes` membership changes. If the log lists it with
   * its current generation, other nodes have that on record too.
   */
  isFirst?(changes: number): boolean;
  /** Called when the others have another generation on record for this node. It is not a member unless it is added again. */
  refused(): void;
  /** Called when this node first learns that it is one of the members that formed the cluster. */
  formed?(): void;
  /** Called when this incarnation gains the right to vote. */
  admitted?(): void;
}

/** The `KnownMembers` of a group with static membership. */
const STATIC_MEMBERS: KnownMembers = { changes: 0, joins: false, isNewcomer: () => false, refused: () => {} };

/** The `GroupStatus.noVote` reason of an acceptor whose generation was refused. */
const GENERATION_MISMATCH: Diagnosed<NoVoteDiagnosis> = {
  text: 'the cluster has other data on record for it: its data directory was lost or replaced',
  diagnosis: { code: 'DATA_REPLACED' },
};

/** The reason why an acceptor that is not admitted ignores a message. */
export const NOT_ADMITTED = 'not formed, or this life is not on record with a majority yet';

/**
 * Voting eligibility: decides whether an acceptor may vote, and keeps the records that other nodes need to decide the same. Without it, a
 * node that lost its disk or runs on a stale copy would answer as if it had never made its promises. (`RULES.md` §10)
 *
 * It is independent of the subject of the votes, so any protocol's acceptor can use it. That acceptor is a role named `acceptor`, which
 * - has `enrolWire` among its messages, and is wrapped by `admitted`, which passes each `AdmissionMessage` to this object;
 * - promises and votes only if `mayVote` is true;
 * - calls `used` whenever it persists a promise or a vote;
 * - restores `state` with its own state: from records with `replayAdmission`, from checkpoints with `readAdmission` (written by
 *   `writeAdmission`).
 *
 * This object persists changes of `state` itself. With `kept`, a checkpoint follows each change; otherwise the acceptor's next checkpoint
 * contains them.
 *
 * It exposes the gauges `formed`, `admitted`, `onRecord` and `epoch`, as well as `noVote` (why it cannot vote, if its data was lost) and
 * `refuses` (the nodes whose data it rejects, and why).
 */
export class Admission implements Role<AdmissionMessage> {
  readonly #quorums: string;
  /** The enrolment with the acceptors of each configuration that lists this acceptor, by era. */
  readonly #enrolments = new Map<number, Enrolment>();
  /** True while the timer for the next epoch is running. */
  #epochEnds = false;
  /**
   * By node, the problem with the data in its last request. For display only: a delayed request from valid data looks like one from a stale
   * copy.
   */
  readonly #refuses = new Map<string, 'old data' | 'other data'>();
  /** The highest truncation point reported by other acceptors. Used until this acceptor is formed. */
  #beginsAt = 0;

  /**
   * - `retry` is the time in ms after which an unanswered request is resent.
   * - `kept` checkpoints the acceptor's whole state, including `state`, if that is small.
   * - `log` is given if the acceptor votes in a log.
   *
   * Throws `ConfigurationError` (`CHANGED_ACCEPTORS`).
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<AdmissionMessage>,
    { acceptors, quorum: { fingerprint } }: AdmittedAmong,
    private readonly retry: number,
    private readonly state: AdmissionState,
    private readonly kept?: EagerCheckpointer,
    private readonly log?: TruncatedLog,
    private readonly members: KnownMembers = STATIC_MEMBERS,
  ) {
    this.#quorums = fingerprint;
    if (state.formed && state.quorums !== fingerprint) throw changedQuorums(context.self, state.quorums, fingerprint);
    // A joining node is not a founding member. But a node that already has data may have been one, and have since learned of a
    // reconfiguration.
    const mayBeFirst = acceptors.includes(context.self.node) && (!members.joins || lastEpochOf(state.epochs).epoch > 0);
    if (state.formed || mayBeFirst)
      this.#enrolments.set(0, new Enrolment(context, effects, acceptors, state.formed ? 'a majority' : 'either', retry));
    exposeGauges(context.gauges, {
      formed: () => state.formed,
      admitted: () => this.mayVote,
      onRecord: () => this.#isComplete,
      epoch: () => lastEpochOf(state.epochs).epoch,
      refuses: () => (this.#refuses.size > 0 ? Object.fromEntries(this.#refuses) : undefined),
      // Acceptors that support reconfiguration expose further reasons.
      noVote: () => this.noVoteReason?.text,
      noVoteDiagnosis: () => this.noVoteReason?.diagnosis,
    });
  }

  /**
   * Starts enrolment with a configuration that lists this acceptor. `newcomers` maps its acceptors that joined after formation to their
   * generations.
   */
  listedIn(era: number, acceptors: readonly string[], newcomers: ReadonlyMap<string, string>): void {
    if (this.#enrolments.has(era)) return;
    const { context, effects, retry, state } = this;
    const enrolment = new Enrolment(context, effects, acceptors, 'a majority', retry, state.epochs, newcomers, `enrol ${era}`);
    this.#enrolments.set(era, enrolment);
    enrolment.ask();
  }

  /** Drops the enrolments of eras before `era`, except the first era's while this acceptor may still be formed through it. */
  settled(era: number): void {
    for (const [other, { refused }] of this.#enrolments)
      if (other < era && (other > 0 || this.state.formed || refused)) this.#enrolments.delete(other);
  }

  /** Returns true if the era's configuration lists this acceptor, and enough of its acceptors have recorded this incarnation. */
  mayVoteIn(era: number): boolean {
    return this.#enrolments.get(era)?.granted ?? false;
  }

  /** True if this acceptor was formed, in this or an earlier incarnation, and enough acceptors have recorded this incarnation. */
  get mayVote(): boolean {
    return [...this.#enrolments.values()].some(({ granted }) => granted);
  }

  /** Human-readable reason why this acceptor cannot vote, if the others have another generation on record for it. */
  get noVote(): string | undefined {
    return this.noVoteReason?.text;
  }

  /** `noVote` with its code. */
  get noVoteReason(): Diagnosed<NoVoteDiagnosis> | undefined {
    const newest = [...this.#enrolments.values()].at(-1);
    // Ignore a refusal once enrolment is granted: it may come from an acceptor that learned late that this node was replaced.
    return newest?.refused && !newest.granted ? GENERATION_MISMATCH : undefined;
  }

  /** Starts an incarnation, and persists its new epoch. */
  start(): void {
    // A stale copy is detected by the epochs that it lacks. If repeated restarts could push epochs out of its list, it would no longer be
    // refused. So a start with a full list opens no new epoch.
    if (isFull(this.state.epochs)) this.#begin();
    else this.#beginEpoch();
    this.kept?.persisted();
  }

  /** Must be called for each promise or vote. Schedules a new epoch, by which older copies of the data can be detected. */
  used(): void {
    if (this.#epochEnds) return;
    this.#epochEnds = true;
    this.effects.startTimer('epoch', EPOCH_DURATION_MS, { kind: 'epochTimer' });
  }

  /**
   * Handles an `Enrol` request. Even an acceptor that may not vote yet replies, because all acceptors may be starting at once.
   *
   * If the sender's epochs reach the recorded epoch's number but do not contain it, its node has run on two copies of its data. That does
   * not show which copy is stale: a delayed request from the newest data while a stale copy is recorded here looks the same as one from a
   * stale copy while the newest data is recorded. So the reply only states the record, and nothing is concluded about the data that the
   * node runs on now. To do more, a request would have to name the last epoch in which its data was admitted, since only promises and votes
   * of such an epoch can be missing.
   *
   * Nor is this acceptor's own data proved stale if its record is older than `epochs.first`, which every acceptor had recorded. This node
   * may have recorded that epoch while its data was lost, and have the data back now; or there were enough epochs for the oldest to be
   * dropped.
   */
  enrol({ generation, epochs }: Enrol, asker: Address): void {
    const { enrolled } = this.state;
    const epoch = lastEpochOf(epochs);
    let known = enrolled.get(asker.node);
    const before = known;
    // A record is replaced only by data that contains its epoch. Other data is therefore detected, however often it restarts.
    const isNewcomer = known?.generation !== generation && this.members.isNewcomer(asker.node, generation, known?.generation);
    if (
      known === undefined ||
      isNewcomer ||
      (known.generation === generation && known.epoch.epoch < epoch.epoch && includesEpoch(epochs, known.epoch))
    ) {
      known = { generation, epoch };
      enrolled.set(asker.node, known);
      this.effects.persist(enrolledRecord(asker.node, known));
      if (this.context.tracing && before?.generation !== generation)
        this.effects.trace({ event: 'record', of: asker.node, generation } satisfies RecordEvent);
    }
    const { generation: of, epoch: recorded } = known;
    if (of !== generation) this.#refuses.set(asker.node, 'other data');
    else if (epoch.epoch > 0 && !includesEpoch(epochs, recorded)) this.#refuses.set(asker.node, 'old data');
    else this.#refuses.delete(asker.node);
    const { log, mayVote: admitted } = this;
    // Send the truncation point only to a node that may be new. Other nodes know it, and older versions cannot decode a reply that has it.
    const truncated = (epochs.first === 1 && log?.truncatedBelow()) || undefined;
    const { formed } = this.state;
    const { node } = this.context.self;
    const by = this.members.isNewcomer(node, this.context.generation) ? this.context.generation : undefined;
    const changes = this.members.changes || undefined;
    this.effects.send(asker, { kind: 'enrolled', generation: of, recorded, formed, admitted, settled: truncated, by, changes });
    for (const enrolment of this.#enrolments.values()) enrolment.met(asker.node);
    if (known !== before) this.kept?.persisted();
  }

  /** Handles an acceptor's reply to `Enrol`. Throws `StorageError` (`OLD_DATA`) if this node's data is a stale copy. */
  enrolled(answer: Enrolled, { node }: Address): void {
    const before = this.#isComplete;
    const { mayVote } = this;
    this.#beginsAt = Math.max(this.#beginsAt, answer.settled ?? 0);
    // form: the log has not listed it since
    const tells = this.state.formed || answer.changes === undefined || this.members.isFirst?.(answer.changes) === true;
    for (const [era, enrolment] of this.#enrolments) if (era > 0 || tells) enrolment.answered(node, answer);
    if (this.#enrolments.get(0)?.refused) this.members.refused();
    const forms = !this.state.formed && this.mayVoteIn(0);
    if (forms) {
      // Persist the log's start before the record that allows voting, so that the next incarnation knows it too.
      if (this.#beginsAt > (this.log?.truncatedBelow() ?? this.#beginsAt)) this.log?.beginAt(this.#beginsAt);
      this.state.formed = true;
      this.state.quorums = this.#quorums;
      this.effects.persist(formedRecord(this.#quorums));
    }
    const completes = !before && this.#isComplete;
    if (completes) {
      this.state.epochs = trimEpochs(this.state.epochs);
      this.effects.persist(trimEpochsRecord());
    }
    if (forms) this.members.formed?.();
    if (forms || completes) this.kept?.persisted();
    if (!mayVote && this.mayVote) this.members.admitted?.();
  }

  /** Resends `Enrol` to the acceptors that have not replied. */
  enrolTimer(): void {
    for (const enrolment of this.#enrolments.values()) enrolment.ask();
  }

  /** Starts and persists a new epoch. */
  epochTimer(): void {
    this.#epochEnds = false;
    this.#beginEpoch();
    this.kept?.persisted();
  }

  #beginEpoch(): void {
    // The first epoch needs no nonce, because the generation is itself random. Its request may therefore be sent before the record is
    // durable, since it would be identical after a crash.
    const first = lastEpochOf(this.state.epochs).epoch === 0;
    const nonce = first ? 0 : this.context.random.uint32();
    this.state.epochs = appendEpoch(this.state.epochs, nonce);
    if (first) this.#begin();
    // From here on the gate holds the request, and everything else sent in this epoch, until the record is durable.
    this.effects.persist(epochRecord(nonce));
    if (!first) this.#begin();
  }

  #begin(): void {
    for (const enrolment of this.#enrolments.values()) enrolment.begin(this.state.epochs);
  }

  /** True if every acceptor has recorded this node's generation and last epoch. */
  get #isComplete(): boolean {
    return [...this.#enrolments.values()].every(({ complete }) => complete);
  }
}

/** An acceptor whose admission messages are handled by its `admission`. `In` covers the messages of both. */
export type Admitting<In extends Message> = Role<Exclude<In, AdmissionMessage>> & { readonly admission: Admission };

/** Combines an acceptor with its `Admission` into one role. The admission starts first, and handles its own messages. */
export const admitted = <In extends Message>(acceptor: Admitting<In>): Role<In> =>
  extended<AdmissionMessage, Exclude<In, AdmissionMessage>>(acceptor.admission, acceptor) as Role<In>;

/**
 * Returns the error for a restart with other quorums or another protocol. Earlier votes prove nothing under the new ones, because a new
 * quorum might miss a chosen value.
 */
const changedQuorums = ({ node, group }: Address, before: string, now: string): ConfigurationError =>
  new ConfigurationError(
    'CHANGED_ACCEPTORS',
    `node ${node} has voted in group ${group} under ${before}, but is now configured with ${now}, so acknowledged commands could be lost. Restore the previous protocol, acceptors and quorums; docs/change-a-deployment.md explains how to change them safely`,
    { diagnosis: { code: 'QUORUMS_CHANGED', before, now } },
  );
