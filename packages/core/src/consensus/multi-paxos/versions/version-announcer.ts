import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { formatThrown } from '../../../replication/apply-errors.js';
import type { Replica } from '../../../replication/replica.js';
import type { Roster } from '../members/roster.js';
import type { MultiPaxosMessage } from '../messages.js';

/**
 * Interval in ms between announcements that this program supports a newer version than the active one: for the first `FAST_ANNOUNCEMENT_COUNT` announcements,
 * and for later ones.
 */
const ANNOUNCE_INTERVAL_MS = { first: 500, later: 5000 };
const FAST_ANNOUNCEMENT_COUNT = 20;
/** Delay in ms before the trial migration after a start with existing data. Until then, the learner may not know of all chosen entries. */
const TRIAL_MIGRATION_DELAY_MS = 2000;
/**
 * Interval in ms between trial migrations, whatever their outcome, since the state may have changed. Migrating a large state stalls the
 * node briefly, as the real switch will.
 */
const TRIAL_MIGRATION_INTERVAL_MS = { small: 10_000, large: 60_000 };

/** Announces to the leaders that this program supports a newer state machine version than the active one, until the log switches to it. */
export class VersionAnnouncer {
  /** True if the last trial migration did not throw. */
  #worked = false;
  #told = 0;
  #tryAt: number;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Roster,
    private readonly replica: Replica,
    private readonly catchingUp: { readonly behind: number },
  ) {
    this.#tryAt = replica.next === 0 ? Number.NEGATIVE_INFINITY : context.now() + TRIAL_MIGRATION_DELAY_MS;
  }

  /** Announces the newer version, if there is one and its trial migration succeeds. Repeats on a timer. */
  tell(): void {
    const { version, newestVersion } = this.replica;
    if (newestVersion <= version) return;
    this.effects.startTimer('version', this.#told++ < FAST_ANNOUNCEMENT_COUNT ? ANNOUNCE_INTERVAL_MS.first : ANNOUNCE_INTERVAL_MS.later, {
      kind: 'versionTimer',
    });
    if (!this.#migrates) return;
    const waits = this.replica.waitsForOperator;
    for (const node of this.roster.mayLead)
      this.effects.send(this.context.address('leader', node), { kind: 'canExecute', version: newestVersion, waits });
  }

  /** True if the migration succeeds in a trial run. An exception at the real switch would stop every node. */
  get #migrates(): boolean {
    const now = this.context.now();
    if (now < this.#tryAt || this.catchingUp.behind > 0) return this.#worked;
    this.#worked = false;
    try {
      this.replica.tryNewestVersion();
      this.#worked = true;
    } catch (error) {
      const reason = `the state machine stays at version ${this.replica.version}, because "migrate" throws on a copy of the state: ${formatThrown(error)}`;
      this.effects.notify({ event: 'migration failed', reason });
      this.context.logger.warn(reason);
    }
    const again = this.replica.isSmall ? TRIAL_MIGRATION_INTERVAL_MS.small : TRIAL_MIGRATION_INTERVAL_MS.large;
    // Retry soon if nothing is executed yet, since the log may turn out not to be new.
    this.#tryAt = now + (this.replica.next === 0 ? TRIAL_MIGRATION_DELAY_MS : again);
    return this.#worked;
  }
}
