import type { ActorContext } from '../../../../actor/actor.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import type { NodeInfoPoller } from '../peers/node-info-poller.js';

/**
 * How long the leader of a new log waits for a responsive node to report which log formats it supports, in multiples of the `retry` option.
 */
const RESPONSIVE_RETRIES = 2;
/** How long the leader of a new log waits for a completely silent node before it picks the format without it, in multiples of `retry`. */
const SILENT_RETRIES = 32;

/**
 * Chooses the format of a new log: the newest that all nodes support. A node that does not answer the format query may be slow or down, or
 * may run the first release, which ignores such queries. It is assumed to run that release only if it sends other messages meanwhile. The
 * leader waits for a completely silent node, and eventually starts without it.
 */
export class InitialFormatNegotiation {
  readonly #startedAt: number;
  /** By node, the time at which it first responded to a heartbeat. */
  readonly #respondingSince = new Map<string, number>();
  readonly #responsive = new Set<string>();

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'logger' | 'self'>,
    private readonly nodeInfo: Pick<NodeInfoPoller, 'nodesWithoutFormat' | 'commonFormat' | 'isResponsive' | 'hasReportedProgress'>,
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
   * Returns the format for the new log, or undefined while the leader must wait for more nodes to report what they support. `programsAgree`
   * is true if all learners have reported the same state machine version.
   */
  choose(acceptors: readonly string[], learners: readonly string[], programsAgree: boolean): number | undefined {
    const { context, nodeInfo, options } = this;
    const missing = nodeInfo.nodesWithoutFormat([...new Set([...acceptors, ...learners])], options.format);
    const retries = (context.now() - this.#startedAt) / options.retry;
    if (retries < RESPONSIVE_RETRIES && (missing.length > 0 || !programsAgree)) return undefined;
    const isKnown = (node: string): boolean => nodeInfo.isResponsive(node) || this.#responsive.has(node);
    if (retries < SILENT_RETRIES && !missing.every(isKnown)) return undefined;
    // A node that is up but has not confirmed the newest format must run an older release. A node without an acceptor answers no
    // heartbeats, so its learner's progress reports show that it is up.
    const older = missing.filter((node) => isKnown(node) || (!acceptors.includes(node) && nodeInfo.hasReportedProgress(node)));
    const silent = missing.filter((node) => !older.includes(node));
    const format = older.length === 0 ? options.format : Math.min(options.format, nodeInfo.commonFormat(older));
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
