import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { describeFailure, formatThrown } from '../../../../replication/apply-errors.js';
import { NEWEST_FORMAT } from '../../../../replication/log/entry.js';
import type { Replica } from '../../../../replication/replica.js';
import { emitEvent } from '../../../../status/events.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import type { MembershipView } from '../../shared/membership-view.js';

/**
 * Interval in ms between announcements that this program supports a newer version than the active one: for the first `FAST_ANNOUNCEMENT_COUNT` announcements,
 * and for later ones.
 */
const ANNOUNCE_INTERVAL_MS = { first: 500, later: 5000 };
const FAST_ANNOUNCEMENT_COUNT = 20;
/**
 * Delay in ms after a start with existing data before the state machine's migration is first tried on a copy of the state. Until then, the
 * learner may not know of all chosen entries.
 */
const TRIAL_MIGRATION_DELAY_MS = 2000;
/**
 * Interval in ms between trial runs of the state machine's migration on a copy of the state. They repeat whatever their outcome, since the
 * state may have changed. Migrating a large state stalls the node briefly, as the real version switch will.
 */
const TRIAL_MIGRATION_INTERVAL_MS = { small: 10_000, large: 60_000 };

/** Announces to the leaders that this program supports a newer state machine version than the active one, until the log switches to it. */
export class VersionAnnouncer {
  /** True if the last trial of migrating a copy of the state to the newer state machine version did not throw. */
  #trialSucceeded = false;
  #trialMs = 0;
  #announcements = 0;
  #nextTrialAt: number;
  /** The slot after the last one in the log that the local acceptor recovered at startup. Undefined until it has reported that. */
  #recoveredEnd: number | undefined;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: MembershipView,
    private readonly replica: Replica,
    private readonly catchingUp: { readonly behind: number },
    /** The newest log format that this program may start. */
    private readonly format: number = NEWEST_FORMAT,
  ) {
    this.#nextTrialAt = replica.next === 0 ? Number.NEGATIVE_INFINITY : context.now() + TRIAL_MIGRATION_DELAY_MS;
  }

  /** Handles the local acceptor's report that the log on its disk ends before slot `end`. */
  found(end: number): void {
    const wasUnknown = this.#isStateUnknown;
    this.#recoveredEnd = end;
    if (end > 0 && wasUnknown) this.#nextTrialAt = this.context.now() + TRIAL_MIGRATION_DELAY_MS;
    else if (wasUnknown) this.announce();
  }

  /** True while a replicated value holds an initial state that may not be the group's state, so that `migrate` must not run on it. */
  get #isStateUnknown(): boolean {
    const { replica, membershipView } = this;
    if (!replica.isValue) return false;
    if (replica.next > 0) return replica.initial.isIncomplete;
    const { node } = this.context.self;
    return !membershipView.learners.includes(node) || (membershipView.acceptors.includes(node) && this.#recoveredEnd !== 0);
  }

  /**
   * Announces to the leaders that this program supports a newer state machine version, provided that migrating a copy of the state to it
   * succeeds. Repeats on a timer.
   */
  announce(): void {
    const { version, newestVersion } = this.replica;
    if (newestVersion <= version) return;
    this.effects.startTimer(
      'version',
      this.#announcements++ < FAST_ANNOUNCEMENT_COUNT ? ANNOUNCE_INTERVAL_MS.first : ANNOUNCE_INTERVAL_MS.later,
      {
        kind: Kind.versionAnnouncementTimer,
      },
    );
    if (this.#isStateUnknown || !this.#canMigrate) return;
    const waits = this.replica.waitsForOperator;
    for (const node of this.membershipView.mayLead)
      this.effects.send(this.context.address('leader', node), {
        kind: Kind.versionSupported,
        version: newestVersion,
        waits,
        trialMs: this.#trialMs,
      });
  }

  /**
   * True if migrating a copy of the state to the newer state machine version succeeds. An exception in the real migration would stop every
   * node.
   */
  get #canMigrate(): boolean {
    const now = this.context.now();
    if (now < this.#nextTrialAt || this.catchingUp.behind > 0) return this.#trialSucceeded;
    this.#trialSucceeded = false;
    try {
      this.replica.tryNewestVersion(this.format);
      this.#trialSucceeded = true;
      this.#trialMs = Math.ceil(this.context.now() - now);
    } catch (error) {
      this.reportFailure(error);
    }
    const intervalMs = this.replica.isSmall ? TRIAL_MIGRATION_INTERVAL_MS.small : TRIAL_MIGRATION_INTERVAL_MS.large;
    // If nothing is executed yet, repeat the trial migration soon: the log may only seem empty, and have entries that are still to be
    // fetched.
    this.#nextTrialAt = now + (this.replica.next === 0 ? TRIAL_MIGRATION_DELAY_MS : intervalMs);
    return this.#trialSucceeded;
  }

  /** Reports that the migration has thrown, and withdraws this node's support until the next trial. */
  reportFailure(error: unknown): void {
    this.#trialSucceeded = false;
    const problem = `the state machine stays at version ${this.replica.version}, because "migrate" fails on a copy of the state:`;
    // The path to a value that is not data has keys of the state.
    const summary = describeFailure(error).replace(/(?<= is not data): .*/s, '. The log has its path');
    emitEvent(this.effects, { event: 'migration failed', reason: `${problem} ${summary}` });
    this.context.logger.warn(`${problem} ${formatThrown(error)}`);
  }
}
