import type { SchedulerLike, Subscription } from 'rxjs';
import type { SerializedMemberChanges, StrandedGroups } from '../messages/catalog.js';
import type { CatalogChannel } from './catalog-channel.js';
import { type LocalView, SURVEY_TIMEOUT_MS, type Survey, survey$ } from './collect-group-lists.js';
import { findStrandedGroups } from './stranded-groups.js';

/** Time in ms until the next survey, after the other nodes have shown that no group is stranded. */
const RECHECK_INTERVAL_MS = 10_000;
const NO_CHANGES: SerializedMemberChanges = { add: [], remove: [], replace: [], roles: [], quorums: undefined, force: false };

/** Keeps a member's list of stranded groups current, for its status. It asks the other members only while a group looks stranded here. */
export class StrandedGroupMonitor {
  #suspected: StrandedGroups = new Map();
  /** The groups that a log could start. Only an initial voter knows whether they have to wait for that. */
  #pending: readonly string[] = [];
  #surveyed: StrandedGroups | undefined;
  #survey: Subscription | undefined;
  #nextSurveyAt = Number.NEGATIVE_INFINITY;
  #groups: StrandedGroups = this.#suspected;

  constructor(
    private readonly channel: CatalogChannel,
    private readonly scheduler: SchedulerLike,
    private readonly view: LocalView,
    private readonly onSurvey: (survey: Survey) => void,
  ) {}

  get groups(): StrandedGroups {
    return this.#groups;
  }

  /** Must be called periodically. */
  check(): void {
    const { channel, scheduler, view } = this;
    const catalog = view.catalog();
    this.#suspected = findStrandedGroups(new Map([[view.identity().self, catalog]]));
    this.#pending = catalog.formation?.start?.pending ?? [];
    const hasSuspect = this.#suspected.size > 0 || this.#pending.length > 0;
    if (!hasSuspect) this.stop();
    this.#update();
    if (!hasSuspect || this.#survey?.closed === false || scheduler.now() < this.#nextSurveyAt) return;
    const deadline = scheduler.now() + SURVEY_TIMEOUT_MS;
    this.#survey = survey$(channel, scheduler, view, NO_CHANGES, deadline).subscribe({
      next: (survey) => {
        this.#surveyed = survey.stranded;
        this.#update();
        this.onSurvey(survey);
        if (this.#groups.size === 0) this.#nextSurveyAt = scheduler.now() + RECHECK_INTERVAL_MS;
      },
      // The channel fails only if the node has stopped.
      error: () => this.stop(),
    });
  }

  stop(): void {
    this.#survey?.unsubscribe();
    this.#surveyed = undefined;
  }

  #update(): void {
    const isSuspect = (name: string): boolean => this.#suspected.has(name) || this.#pending.includes(name);
    this.#groups = new Map([...(this.#surveyed ?? this.#suspected)].filter(([name]) => isSuspect(name)));
  }
}
