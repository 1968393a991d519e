import type { ActorContext } from '../../../actor/actor.js';
import type { NodeInfoPoller } from '../leader/node-info-poller.js';
import type { MultiPaxosOptions } from '../options.js';

/** Time, in multiples of the `retry` option, that a responsive node may take to report its format. */
const RESPONSIVE_RETRIES = 2;
/** Time, in multiples of the `retry` option, to wait for a node that sends nothing at all. */
const SILENT_RETRIES = 32;

/**
 * Chooses the format of a new log: the newest that all nodes support. The first release does not answer format queries, so silence is
 * ambiguous. A node is assumed to run that release only if it sends other messages meanwhile. A completely silent node is slow or down: the
 * leader waits for it, and eventually starts without it.
 */
export class FirstFormat {
  readonly #startedAt: number;
  /** By node, the time at which it first responded to a heartbeat. */
  readonly #respondingSince = new Map<string, number>();
  readonly #responsive = new Set<string>();

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'logger' | 'self'>,
    private readonly facts: Pick<NodeInfoPoller, 'missing' | 'commonFormat' | 'answers' | 'hasReportedProgress'>,
    private readonly options: Pick<MultiPaxosOptions, 'format' | 'retry'>,
  ) {
    this.#startedAt = context.now();
  }

  heartbeatAnswered(node: string): void {
    const now = this.context.now();
    const since = this.#respondingSince.get(node) ?? now;
    this.#respondingSince.set(node, since);
    if (now - since >= RESPONSIVE_RETRIES * this.options.retry) this.#responsive.add(node);
  }

  /**
   * Returns the format, or undefined while the leader must wait. `programsAgree` is true if all learners have reported the same state
   * machine version.
   */
  choose(acceptors: readonly string[], learners: readonly string[], programsAgree: boolean): number | undefined {
    const { context, facts, options } = this;
    const missing = facts.missing([...new Set([...acceptors, ...learners])], options.format);
    const retries = (context.now() - this.#startedAt) / options.retry;
    if (retries < RESPONSIVE_RETRIES && (missing.length > 0 || !programsAgree)) return undefined;
    const isKnown = (node: string): boolean => facts.answers(node) || this.#responsive.has(node);
    if (retries < SILENT_RETRIES && !missing.every(isKnown)) return undefined;
    // A node that is only a learner gets no heartbeats.
    const older = missing.filter((node) => isKnown(node) || (!acceptors.includes(node) && facts.hasReportedProgress(node)));
    const silent = missing.filter((node) => !older.includes(node));
    const format = older.length === 0 ? options.format : Math.min(options.format, facts.commonFormat(older));
    const warn = (message: string): void =>
      context.logger.warn(`the log starts in format ${format}${message}`, { group: context.self.group });
    if (older.length > 0)
      warn(
        `, because ${older.join(', ')} did not report support for format ${options.format}. Once all nodes run this version, "upgrade" switches the format`,
      );
    if (silent.length > 0) warn(` without an answer from ${silent.join(', ')}: they need a version of Synod that reads this format`);
    return format;
  }
}
