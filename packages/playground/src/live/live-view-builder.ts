import {
  CliError,
  type ClosedOperatorStatus,
  type ClusterView,
  EXIT,
  type Finding,
  findingsOf,
  type PastEvent,
  type StatusResult,
  viewOf,
} from '@synod/operator/internal/browser';
import type { ReceivedHistory } from './chart-points.js';
import type { HistoryMessage, NodeMessage, NodeProblem, NodesMessage, StatusMessage } from './feed-messages.js';
import { withNewestLeaders } from './newest-leader.js';
import { type NodeRates, RateTracker } from './rate-tracker.js';
import { ReplicationLag } from './replication-lag.js';

/** The live page's view of a cluster at one point in time. */
export interface LiveView {
  /** The name of the node that serves this dashboard page and streams all nodes' status to it. */
  readonly self: string;
  /** The name of the cluster. */
  readonly name: string;
  /** The wall-clock time of the node that serves the feed, in ms since the epoch. */
  readonly now: number;
  readonly view: ClusterView;
  readonly findings: readonly Finding[];
  /** For each node that does not respond, a human-readable reason. */
  readonly problems: ReadonlyMap<string, string>;
  readonly paces: ReadonlyMap<string, NodeRates>;
  /** Each node's recent events, as of its last response. */
  readonly events: ReadonlyMap<string, readonly PastEvent[]>;
  /** Each node's metrics history. Nodes of older versions have none. */
  readonly hours: ReadonlyMap<string, ReceivedHistory>;
}

/** Assembles a view of the cluster from the live feed of one node. */
export class LiveViewBuilder {
  #nodes: NodesMessage | undefined;
  readonly #answers = new Map<string, StatusResult>();
  readonly #rateTracker = new RateTracker();
  readonly #progress = new ReplicationLag();
  readonly #events = new Map<string, readonly PastEvent[]>();
  readonly #histories = new Map<string, ReceivedHistory>();

  onNodes(nodes: NodesMessage): void {
    this.#nodes = nodes;
    this.#answers.clear();
  }

  onNodeMessage(message: NodeMessage): void {
    const { node } = message;
    const text = this.#nodes?.others[node] ?? location.host;
    const address = { host: '', port: 0, text };
    const problem = 'problem' in message ? message.problem : this.#identityMismatch(message, text);
    if (problem !== undefined || 'problem' in message) {
      this.#answers.set(node, {
        place: address,
        problem: new CliError(EXIT.noResponse, problem?.message ?? '', problem?.code, problem?.portState),
      });
      this.#rateTracker.remove(node);
      this.#progress.markUnresponsive(node);
      return;
    }
    const { asked, answered, status } = message;
    this.#answers.set(node, { place: address, status, clock: { least: status.time - answered, most: status.time - asked } });
    this.#rateTracker.onStatus(node, status);
    this.#progress.onStatus(message);
    this.#events.set(node, status.events ?? []);
  }

  onHistory({ node, hour }: HistoryMessage): void {
    this.#histories.set(node, { ...hour, receivedAt: Date.now() });
  }

  /**
   * Checks that a status response comes from the expected node of this cluster, and returns the problem to display if not. Merging another
   * node's status would misrepresent the cluster.
   */
  #identityMismatch({ node, status }: StatusMessage, at: string): NodeProblem | undefined {
    const cluster = this.#own?.cluster ?? status.cluster;
    if (status.node === node && status.cluster === cluster) return undefined;
    return {
      code: 'STRANGER',
      message: `${at} is node ${status.node} of cluster ${status.cluster}, not node ${node} of cluster ${cluster}`,
    };
  }

  get #own(): ClosedOperatorStatus | undefined {
    const answer = this.#nodes && this.#answers.get(this.#nodes.self);
    return answer && 'status' in answer ? answer.status : undefined;
  }

  /**
   * The current state of the cluster, for the dashboard to display; undefined until the node that serves the page has sent its own status.
   */
  get liveView(): LiveView | undefined {
    const own = this.#own;
    if (own === undefined) return undefined;
    const view = withNewestLeaders(this.#progress.withCorrectedLag(viewOf([...this.#answers.values()])));
    const problems = [...this.#answers].flatMap(([node, answer]): [string, string][] =>
      'problem' in answer ? [[node, answer.problem.message]] : [],
    );
    return {
      self: own.node,
      name: own.cluster ?? '',
      now: own.time,
      view,
      findings: findingsOf(view),
      problems: new Map(problems),
      paces: this.#rateTracker.all,
      events: new Map(this.#events),
      hours: new Map(this.#histories),
    };
  }
}
