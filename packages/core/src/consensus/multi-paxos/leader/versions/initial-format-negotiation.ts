import type { ActorContext } from '../../../../actor/actor.js';
import { OLDEST_LIVE_FORMAT } from '../../../../replication/log/entry.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import type { NodeInfoPoller } from '../peers/node-info-poller.js';

/** How long the leader of a new log waits for all nodes to support the newest format and version, in multiples of the `retry` option. */
const AGREEMENT_RETRIES = 2;
/** How long the leader of a new log waits for a node's reply before it picks the format without it, in multiples of `retry`. */
const SILENT_RETRIES = 32;

/** Chooses the format of a new log: the newest that all nodes support. Only a node's reply lowers it, because silence proves nothing. */
export class InitialFormatNegotiation {
  readonly #startedAt: number;

  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'logger' | 'self'>,
    private readonly nodeInfo: Pick<NodeInfoPoller, 'nodesWithoutFormat' | 'confirmedFormat'>,
    private readonly options: Pick<MultiPaxosOptions, 'format' | 'retry'>,
  ) {
    this.#startedAt = context.now();
  }

  /**
   * Returns the format for the new log, or undefined while the leader must wait for more nodes to report what they support. `programsAgree`
   * is true if all learners have reported the same state machine version.
   */
  choose(acceptors: readonly string[], learners: readonly string[], programsAgree: boolean): number | undefined {
    const { context, nodeInfo, options } = this;
    const missing = nodeInfo.nodesWithoutFormat([...new Set([...acceptors, ...learners])], options.format);
    const retries = (context.now() - this.#startedAt) / options.retry;
    if (retries < AGREEMENT_RETRIES && (missing.length > 0 || !programsAgree)) return undefined;
    const silent = missing.filter((node) => nodeInfo.confirmedFormat(node) === 0);
    if (retries < SILENT_RETRIES && silent.length > 0) return undefined;
    const older = missing.filter((node) => !silent.includes(node));
    const format = Math.max(OLDEST_LIVE_FORMAT, Math.min(options.format, ...older.map((node) => nodeInfo.confirmedFormat(node))));
    const warn = (message: string): void =>
      context.logger.warn(`the log starts in format ${format}${message}`, { group: context.self.group });
    if (older.length > 0)
      warn(
        `, because ${older.join(', ')} did not report support for format ${options.format}. It switches once all nodes run this version`,
      );
    if (silent.length > 0) warn(` without an answer from ${silent.join(', ')}: they need a version of Synod that reads this format`);
    return format;
  }
}
