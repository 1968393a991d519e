import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/role.js';
import { errorFrom } from '../../../errors.js';
import type { Codec } from '../../../replication/codec.js';
import type { RegisterProposerGauges } from '../../../status/built-in-gauges.js';
import { sameBallot } from '../../ballot.js';
import { ConfigPhaseTracker } from '../../membership/config-phase-tracker.js';
import type { GroupMigrationRequest, MembershipUpdate } from '../../membership/dependent-groups.js';
import { type ConfigPhase, InheritedMembership } from '../../membership/inherited-membership.js';
import { type Closures, isNamed, type NamedFunctions } from '../client/register-call.js';
import type { RegisterEvent } from '../events.js';
import type {
  Accepted,
  EraseTombstoneResponse,
  FencedRejection,
  ForgetDeletedKey,
  ForgetDeletedKeyResponse,
  HighestRoundResponse,
  KeyRetryTimer,
  ListKeysResponse,
  Nack,
  Promised,
  ProposerMessage,
  RegisterMessage,
  RemoteCallRequest,
  RunLocalCalls,
  Settlement,
} from '../messages.js';
import { DELETE } from '../named-changes.js';
import { Operation } from '../operation.js';
import type { RegisterOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { VersionAllocator } from '../version-allocator.js';
import { KeyMigration } from './key-migration.js';
import { abandonTask, KeyQueue, type ProposerContext } from './key-queue.js';
import { PreparedBallotCache } from './prepared-ballot-cache.js';
import { ProposerLog } from './proposer-log.js';
import { RemoteRequestHandler, type RequestedCall } from './remote-request-handler.js';
import type { Task } from './task.js';
import { SWEEP, TombstoneCollector } from './tombstone-collector.js';

/** Interval in ms between checks for expired deadlines and unanswered messages. */
const POLL_INTERVAL_MS = 25;
const MAX_FORGET_RESPONSES = 1024;

/** Looks up the functions for a registered change and query; undefined if there are none. Throws if the argument cannot be decoded. */
export type Lookup = (namedFunctions: NamedFunctions) => Closures | undefined;

/**
 * The CASPaxos proposer: changes each register independently, using its own ballots. (Rystsov, CASPaxos §2.2; `RULES.md` §3) Change
 * functions run here; only the state is sent to acceptors.
 */
export class Proposer implements Role<ProposerMessage> {
  readonly #log: ProposerLog;
  readonly #preparedBallotCache: PreparedBallotCache;
  readonly #shared: ProposerContext;
  readonly #tombstoneCollector: TombstoneCollector;
  readonly #members: InheritedMembership;
  readonly #phase: ConfigPhaseTracker;
  readonly #keyMigration: KeyMigration;
  readonly #remoteRequestHandler: RemoteRequestHandler;
  readonly #keyQueues = new Map<string, KeyQueue>();
  /** By key, the last response to `ForgetDeletedKey`, so that a repeated request does not raise the fencing counter a second time. */
  readonly #forgetResponses = new Map<string, ForgetDeletedKeyResponse>();
  /** Number of callers' operations that have not settled yet. */
  #pendingCount = 0;
  /**
   * Operations that are held back until the acceptors have reported their highest promised rounds, so that the proposer reuses no ballot.
   */
  #deferredTasks: { readonly key: string; readonly task: Task }[] = [];
  #ready = false;
  #pollScheduled = false;
  /** True if the group's membership does not list this node as a proposer, because it has not been added yet or has been removed. */
  #isNonMember = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    placement: Placement,
    private readonly options: RegisterOptions,
    private readonly codec: Codec<unknown>,
    private readonly lookUp: Lookup,
  ) {
    this.#members = new InheritedMembership(placement);
    this.#log = new ProposerLog(effects, context.recovered);
    this.#preparedBallotCache = new PreparedBallotCache(options.cachedKeys);
    this.#remoteRequestHandler = new RemoteRequestHandler(context, effects, (call, settle) => this.#queueOperation(call, settle));
    const sendSurvey = (node: string, nonce: number, term: number | undefined): void =>
      effects.send(context.address('acceptor', node), { kind: 'survey', nonce, term });
    this.#phase = new ConfigPhaseTracker(context, this.#members, this.#log, options.retry, sendSurvey, (age) => this.#onTermEntered(age));
    const term = (): ConfigPhase | undefined => this.#phase.current;
    this.#shared = {
      context,
      effects,
      term,
      options,
      log: this.#log,
      cache: this.#preparedBallotCache,
      versions: new VersionAllocator(this.#members),
    };
    this.#tombstoneCollector = new TombstoneCollector(context, effects, term, options.retry, this.#log, (key, deadline, done) => {
      this.#add(key, {
        operation: new Operation(SWEEP, codec),
        deadline,
        unanimous: true,
        settle: ({ status }, ballot) => done(status === 'done' && ballot ? { ballot } : status === 'rejected' ? 'in use' : 'not yet'),
      });
    });
    this.#keyMigration = new KeyMigration(context, effects, this.#members, options.retry, codec, {
      observeRound: (round) => this.#observeRound(round),
      add: (key, task) => this.#add(key, task),
    });
  }

  start(): void {
    this.#phase.checkForNewPhase();
    this.#schedulePoll();
    this.#updateGauges();
  }

  // ── requests ───────────────────────────────────────────────────────────────────────────────────────────────────────

  operate({ calls }: RunLocalCalls): void {
    const client = this.context.address('client');
    for (const call of calls) this.#queueOperation(call, (settlement) => this.effects.send(client, { kind: 'settled', call, settlement }));
  }

  request(request: RemoteCallRequest, from: Address): void {
    // A caller without peer discovery has no other way to learn that this node was removed.
    if (this.#isNonMember) this.effects.send(from, { kind: 'members', membership: this.#members.membership });
    this.#remoteRequestHandler.request(request, from);
  }

  #queueOperation({ key, work, deadline, operation }: RequestedCall, settle: (settlement: Settlement) => void): void {
    if (this.#pendingCount >= this.options.queue) {
      const reason = `${this.#pendingCount} changes are already queued in the proposer`;
      // The queue is full. Refuse a new call as overloaded, but report a retry as unknown, since its first attempt may have taken effect.
      return settle(operation === undefined ? { status: 'overloaded', reason } : { status: 'unknown', reason, operation });
    }
    // A retry reuses its original operation. Only building a new operation can fail and refuse the call.
    const change = operation ?? this.#operationOf(work);
    if (typeof change === 'string') return settle({ status: 'refused', reason: change });
    const isDelete = work.change === DELETE;
    // Before a delete writes its tombstone, persist that the tombstone must be garbage-collected, so that this happens even after a crash.
    if (isDelete) this.#tombstoneCollector.schedule(key);
    this.#pendingCount++;
    this.#add(key, {
      operation: change,
      deadline,
      unanimous: false,
      settle: (settlement) => {
        this.#pendingCount--;
        settle(settlement);
        if (isDelete) this.#tombstoneCollector.start();
      },
    });
  }

  /** Builds the operation, or returns an error message if the change is unknown or building it throws. */
  #operationOf(work: RequestedCall['work']): Operation | string {
    try {
      const closures = isNamed(work) ? this.lookUp(work) : work;
      return closures === undefined
        ? `${this.context.self.node} has no such change, or no such query`
        : new Operation(closures, this.codec);
    } catch (error) {
      return errorFrom(error).message;
    }
  }

  #add(key: string, task: Task): void {
    if (this.#isNonMember) return abandonTask(task, this.#nonMemberReason);
    if (!this.#ready) {
      this.#deferredTasks.push({ key, task });
      return this.#schedulePoll();
    }
    if (task.operation.age !== undefined && task.operation.age !== this.#log.age)
      return task.settle({ status: 'unknown', reason: 'a key was deleted meanwhile, perhaps this one' });
    const queue = this.#keyQueues.getOrInsertComputed(key, () => new KeyQueue(key, this.#shared));
    queue.add(task);
    this.#schedulePoll();
  }

  // ── responses from acceptors ───────────────────────────────────────────────────────────────────────────────────────

  surveyed(response: HighestRoundResponse, { node }: Address): void {
    this.#phase.onSurveyReply(node, response);
    this.#keyMigration.onSurveyReply(node, response);
  }

  /** Called when the proposer may start to use ballots: for the first time since startup, or in a new term (reconfiguration phase). */
  #onTermEntered(age: number): void {
    if (age > this.#log.age) this.#log.raiseFencingCounter(0, age);
    if (this.#ready) {
      this.#preparedBallotCache.clear();
      this.#tombstoneCollector.restart();
      for (const queue of this.#keyQueues.values()) queue.restartInNewTerm();
      return;
    }
    this.#ready = true;
    for (const { key, task } of this.#deferredTasks.splice(0)) this.#add(key, task);
    this.#tombstoneCollector.start();
    this.#updateGauges();
  }

  #observeRound(round: number): void {
    this.#log.observeRound(round);
    this.#phase.checkForNewPhase();
    this.#schedulePoll();
  }

  promise(promise: Promised, { node }: Address): void {
    this.#keyQueues.get(promise.key)?.promise(node, promise);
  }

  accepted(accepted: Accepted, { node }: Address): void {
    this.#keyQueues.get(accepted.key)?.accepted(node, accepted);
    this.#updateGauges();
  }

  nack(nack: Nack): void {
    this.#observeRound(nack.promised.round);
    this.#keyQueues.get(nack.key)?.nack(nack);
  }

  outdated({ age }: FencedRejection): void {
    // If this proposer's deletion counter (age) already meets the acceptor's minimum, the rejected message was merely delayed. If it is
    // still needed, it is resent with the current counter.
    if (age <= this.#log.age) return;
    // The acceptor has seen a higher deletion counter from this proposer, so this node runs on a backup from before a key was deleted.
    // Adopt that counter, and drop all cached register states, which could bring the key back.
    this.#log.raiseFencingCounter(0, age);
    this.#preparedBallotCache.clear();
    for (const queue of this.#keyQueues.values()) queue.discardCachedState();
  }

  // ── deletion ───────────────────────────────────────────────────────────────────────────────────────────────────────

  forget({ key, ballot }: ForgetDeletedKey, from: Address): void {
    let response = this.#forgetResponses.get(key);
    if (response === undefined || !sameBallot(response.ballot, ballot)) {
      this.#preparedBallotCache.drop(key);
      this.#log.raiseFencingCounter(ballot.round);
      const { age } = this.#log;
      if (this.context.tracing) this.effects.trace({ event: 'fence', key, ballot, age } satisfies RegisterEvent);
      this.#phase.checkForNewPhase();
      this.#keyQueues.get(key)?.discardCachedState();
      if (this.#forgetResponses.size >= MAX_FORGET_RESPONSES) this.#forgetResponses.clear();
      this.#forgetResponses.set(key, (response = { kind: 'forgotten', key, ballot, age }));
    }
    this.effects.send(from, response);
  }

  forgotten(message: ForgetDeletedKeyResponse, { node }: Address): void {
    this.#tombstoneCollector.onForgetReply(node, message);
  }

  erased(message: EraseTombstoneResponse, { node }: Address): void {
    this.#tombstoneCollector.onEraseReply(node, message);
    this.#updateGauges();
  }

  deletionTimer(): void {
    this.#tombstoneCollector.tick();
    this.#schedulePoll();
  }

  // ── members ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles a membership update from the group that decides the membership, or from an acceptor that knows it. */
  members(update: MembershipUpdate, { node }: Address): void {
    if (!this.#members.learn(update.membership)) return;
    if (node !== this.context.self.node) this.effects.send(this.context.address('caller'), update);
    this.#phase.checkForNewPhase();
    const { self, generation } = this.context;
    this.#isNonMember = this.#members.isOutside(self.node, generation);
    if (this.#isNonMember) {
      for (const { task } of this.#deferredTasks.splice(0)) abandonTask(task, this.#nonMemberReason);
      for (const queue of this.#keyQueues.values()) queue.failAllTasks(this.#nonMemberReason);
    }
    this.#schedulePoll();
  }

  get #nonMemberReason(): string {
    return `${this.context.self.node} is no longer a member`;
  }

  takeStates(message: GroupMigrationRequest, leader: Address): void {
    this.members({ kind: 'members', membership: message.membership }, leader);
    this.#keyMigration.onMigrateRequest(message, leader);
  }

  listed(response: ListKeysResponse, { node }: Address): void {
    this.#keyMigration.onKeysListed(node, response);
  }

  // ── time ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  lookTimer(): void {
    this.#pollScheduled = false;
    const now = this.context.now();
    this.#phase.retryIfDue(now);
    if (!this.#ready) {
      const expired = this.#deferredTasks.filter(({ task }) => task.deadline <= now);
      this.#deferredTasks = this.#deferredTasks.filter(({ task }) => task.deadline > now);
      for (const { task } of expired) abandonTask(task, 'no quorum answered in time');
    }
    for (const [key, queue] of this.#keyQueues) {
      queue.tick(now);
      if (queue.idle) this.#keyQueues.delete(key);
    }
    this.#updateGauges();
    this.#schedulePoll();
  }

  againTimer({ key }: KeyRetryTimer): void {
    this.#keyQueues.get(key)?.retry();
  }

  checkpointed(): void {
    this.#log.checkpointed();
  }

  #schedulePoll(): void {
    if (this.#pollScheduled || (this.#keyQueues.size === 0 && this.#deferredTasks.length === 0 && !this.#phase.isSurveying)) return;
    this.#pollScheduled = true;
    this.effects.startTimer('look', this.#keyQueues.size > 0 ? POLL_INTERVAL_MS : this.options.retry, { kind: 'lookTimer' });
  }

  #updateGauges(): void {
    const gauges: RegisterProposerGauges = this.context.gauges;
    gauges.ready = this.#ready;
    gauges.waiting = this.#pendingCount;
    gauges.cachedKeys = this.#preparedBallotCache.size;
    gauges.deleting = this.#log.keysToDelete.size;
    gauges.age = this.#log.age;
  }
}
