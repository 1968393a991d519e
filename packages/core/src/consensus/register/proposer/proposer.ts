import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/react.js';
import { errorFrom } from '../../../errors.js';
import type { Codec } from '../../../replication/codec.js';
import type { MembershipUpdate, MigrateStateRequest } from '../../membership/dependent-groups.js';
import { type ConfigPhase, PhaseMembers } from '../../membership/phase-members.js';
import { ProposerPhase } from '../../membership/proposer-phase.js';
import { type Closures, isNamed, type NamedFunctions } from '../client/calls.js';
import type { RegisterEvent } from '../events.js';
import type {
  Accepted,
  EraseResponse,
  Forget,
  ForgetResponse,
  KeyRetryTimer,
  ListResponse,
  Nack,
  Operate,
  Outdated,
  Promised,
  ProposerMessage,
  RegisterMessage,
  Request,
  Settlement,
  SurveyResponse,
} from '../messages.js';
import { DELETE } from '../named-changes.js';
import { Operation } from '../operation.js';
import type { RegisterOptions } from '../options.js';
import type { Placement } from '../placement.js';
import { VersionAllocator } from '../state.js';
import { ForgetResponseCache } from './forget-response-cache.js';
import { KeyMigration } from './key-migration.js';
import { abandonTask, KeyQueue, type ProposerContext } from './key-queue.js';
import { PreparedBallotCache } from './prepared-ballot-cache.js';
import { ProposerLog } from './proposer-log.js';
import { RemoteCallers, type RequestedCall } from './remote-callers.js';
import type { Task } from './task.js';
import { SWEEP, TombstoneCollector } from './tombstone-collector.js';

/** Interval in ms between checks for expired deadlines and unanswered messages. */
const POLL_INTERVAL_MS = 25;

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
  readonly #members: PhaseMembers;
  readonly #own: ProposerPhase;
  readonly #keyMigration: KeyMigration;
  readonly #remoteCallers: RemoteCallers;
  readonly #works = new Map<string, KeyQueue>();
  readonly #forgotten = new ForgetResponseCache();
  /** Number of callers' operations that have not settled yet. */
  #size = 0;
  /** Tasks that wait until the proposer has learned which rounds are already used. */
  #early: { readonly key: string; readonly task: Task }[] = [];
  #ready = false;
  #looking = false;
  /** True if this node is not a member, either yet or any more. */
  #isOutside = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    placement: Placement,
    private readonly options: RegisterOptions,
    private readonly codec: Codec<unknown>,
    private readonly lookUp: Lookup,
  ) {
    this.#members = new PhaseMembers(placement);
    this.#log = new ProposerLog(effects, context.recovered);
    this.#preparedBallotCache = new PreparedBallotCache(options.cachedKeys);
    this.#remoteCallers = new RemoteCallers(context, effects, (asked, settle) => this.#operate(asked, settle));
    const ask = (node: string, nonce: number, term: number | undefined): void =>
      effects.send(context.address('acceptor', node), { kind: 'survey', nonce, term });
    this.#own = new ProposerPhase(context, this.#members, this.#log, options.retry, ask, (age) => this.#entered(age));
    const term = (): ConfigPhase | undefined => this.#own.current;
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
      heard: (round) => this.#heard(round),
      add: (key, task) => this.#add(key, task),
    });
  }

  start(): void {
    this.#own.look();
    this.#lookLater();
    this.#show();
  }

  // ── requests ───────────────────────────────────────────────────────────────────────────────────────────────────────

  operate({ calls }: Operate): void {
    const client = this.context.address('client');
    for (const call of calls) this.#operate(call, (settlement) => this.effects.send(client, { kind: 'settled', call, settlement }));
  }

  request(request: Request, from: Address): void {
    this.#remoteCallers.request(request, from);
  }

  #operate({ key, work, deadline, operation }: RequestedCall, settle: (settlement: Settlement) => void): void {
    if (this.#size >= this.options.queue) {
      const reason = `${this.#size} changes wait in the proposer already`;
      // A retried operation may already have taken effect, so its outcome is unknown even if the queue is full.
      return settle(operation === undefined ? { status: 'overloaded', reason } : { status: 'unknown', reason, operation });
    }
    // Only a new operation can be refused.
    const change = operation ?? this.#operationOf(work);
    if (typeof change === 'string') return settle({ status: 'refused', reason: change });
    const deletes = work.change === DELETE;
    // Persist the pending removal before writing the tombstone, so that the tombstone is removed even after a crash.
    if (deletes) this.#tombstoneCollector.expect(key);
    this.#size++;
    this.#add(key, {
      operation: change,
      deadline,
      unanimous: false,
      settle: (settlement) => {
        this.#size--;
        settle(settlement);
        if (deletes) this.#tombstoneCollector.begin();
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
    if (this.#isOutside) return abandonTask(task, this.#whyOutside);
    if (!this.#ready) {
      this.#early.push({ key, task });
      return this.#lookLater();
    }
    if (task.operation.age !== undefined && task.operation.age !== this.#log.age)
      return task.settle({ status: 'unknown', reason: 'a key was deleted meanwhile, perhaps this one' });
    let work = this.#works.get(key);
    if (work === undefined) this.#works.set(key, (work = new KeyQueue(key, this.#shared)));
    work.add(task);
    this.#lookLater();
  }

  // ── responses from acceptors ───────────────────────────────────────────────────────────────────────────────────────

  surveyed(answer: SurveyResponse, { node }: Address): void {
    this.#own.surveyed(node, answer);
    this.#keyMigration.surveyed(node, answer);
  }

  /** Called when the proposer may use ballots in a new term, or for the first time in this incarnation. */
  #entered(age: number): void {
    if (age > this.#log.age) this.#log.growOlder(0, age);
    if (this.#ready) {
      this.#preparedBallotCache.clear();
      this.#tombstoneCollector.beginAnew();
      for (const work of this.#works.values()) work.renew();
      return;
    }
    this.#ready = true;
    for (const { key, task } of this.#early.splice(0)) this.#add(key, task);
    this.#tombstoneCollector.begin();
    this.#show();
  }

  #heard(round: number): void {
    this.#log.seen(round);
    this.#own.look();
    this.#lookLater();
  }

  promise(promise: Promised, { node }: Address): void {
    this.#works.get(promise.key)?.promise(node, promise);
  }

  accepted(accepted: Accepted, { node }: Address): void {
    this.#works.get(accepted.key)?.accepted(node, accepted);
    this.#show();
  }

  nack(nack: Nack): void {
    this.#heard(nack.promised.round);
    this.#works.get(nack.key)?.nack(nack);
  }

  outdated({ age }: Outdated): void {
    // The rejected message predates the proposer's current age. If it still matters, it is resent with the new age.
    if (age <= this.#log.age) return;
    // The proposer's data is an old copy, from before it was made to forget a key.
    this.#log.growOlder(0, age);
    this.#preparedBallotCache.clear();
    for (const work of this.#works.values()) work.fence();
  }

  // ── deletion ───────────────────────────────────────────────────────────────────────────────────────────────────────

  forget(question: Forget, from: Address): void {
    let answer = this.#forgotten.find(question);
    if (answer === undefined) {
      const { key, ballot } = question;
      this.#preparedBallotCache.drop(key);
      this.#log.growOlder(ballot.round);
      const { age } = this.#log;
      if (this.context.tracing) this.effects.trace({ event: 'fence', key, ballot, age } satisfies RegisterEvent);
      this.#own.look();
      this.#works.get(key)?.fence();
      this.#forgotten.add((answer = { kind: 'forgotten', key, ballot, age }));
    }
    this.effects.send(from, answer);
  }

  forgotten(message: ForgetResponse, { node }: Address): void {
    this.#tombstoneCollector.forgotten(node, message);
  }

  erased(message: EraseResponse, { node }: Address): void {
    this.#tombstoneCollector.erased(node, message);
    this.#show();
  }

  deletionTimer(): void {
    this.#tombstoneCollector.tick();
    this.#lookLater();
  }

  // ── members ────────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Handles a membership update from the group that decides the membership, or from an acceptor that knows it. */
  members(told: MembershipUpdate, { node }: Address): void {
    if (!this.#members.learn(told.membership)) return;
    if (node !== this.context.self.node) this.effects.send(this.context.address('caller'), told);
    this.#own.look();
    const { self, generation } = this.context;
    this.#isOutside = this.#members.isOutside(self.node, generation);
    if (this.#isOutside) {
      for (const { task } of this.#early.splice(0)) abandonTask(task, this.#whyOutside);
      for (const work of this.#works.values()) work.leave(this.#whyOutside);
    }
    this.#lookLater();
  }

  get #whyOutside(): string {
    return `${this.context.self.node} is no member any more`;
  }

  takeStates(message: MigrateStateRequest, leader: Address): void {
    this.members({ kind: 'members', membership: message.membership }, leader);
    this.#keyMigration.takeStates(message, leader);
  }

  listed(answer: ListResponse, { node }: Address): void {
    this.#keyMigration.listed(node, answer);
  }

  // ── time ───────────────────────────────────────────────────────────────────────────────────────────────────────────

  lookTimer(): void {
    this.#looking = false;
    const now = this.context.now();
    this.#own.askAgain(now);
    if (!this.#ready) {
      const late = this.#early.filter(({ task }) => task.deadline <= now);
      this.#early = this.#early.filter(({ task }) => task.deadline > now);
      for (const { task } of late) abandonTask(task, 'no quorum answered in time');
    }
    for (const [key, work] of this.#works) {
      work.look(now);
      if (work.idle) this.#works.delete(key);
    }
    this.#show();
    this.#lookLater();
  }

  againTimer({ key }: KeyRetryTimer): void {
    this.#works.get(key)?.again();
  }

  checkpointed(): void {
    this.#log.checkpointed();
  }

  #lookLater(): void {
    if (this.#looking || (this.#works.size === 0 && this.#early.length === 0 && !this.#own.isAsking)) return;
    this.#looking = true;
    this.effects.startTimer('look', this.#works.size > 0 ? POLL_INTERVAL_MS : this.options.retry, { kind: 'lookTimer' });
  }

  #show(): void {
    const { gauges } = this.context;
    gauges.ready = this.#ready;
    gauges.waiting = this.#size;
    gauges.cachedKeys = this.#preparedBallotCache.size;
    gauges.deleting = this.#log.deleting.size;
    gauges.age = this.#log.age;
  }
}
