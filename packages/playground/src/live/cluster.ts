import { CliError, EXIT } from '../../../operator/src/command/cli-error.js';
import { type ClusterView, viewOf } from '../../../operator/src/command/cluster/cluster-view.js';
import type { StatusResult } from '../../../operator/src/command/cluster/status-result.js';
import { findingsOf } from '../../../operator/src/command/diagnosis/diagnosis.js';
import type { Finding } from '../../../operator/src/command/diagnosis/finding.js';
import type { PastEvent } from '../../../operator/src/http/recent-events.js';
import type { OperatorStatus } from '../../../operator/src/http/status.js';
import type { ReceivedHistory } from './metrics-history.js';
import { withNewestLeaders } from './newest-leader.js';
import type { HistoryMessage, NodeMessage, NodeProblem, NodesMessage, StatusMessage } from './news.js';
import { Progress } from './progress.js';
import { type NodeRates, RateTracker } from './rates.js';

/** The live page's view of a cluster at one point in time. */
export interface LiveView {
  /** The node that serves the feed. */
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
export class Cluster {
  #nodes: NodesMessage | undefined;
  readonly #answers = new Map<string, StatusResult>();
  readonly #rateTracker = new RateTracker();
  readonly #progress = new Progress();
  readonly #events = new Map<string, readonly PastEvent[]>();
  readonly #hours = new Map<string, ReceivedHistory>();

  begin(nodes: NodesMessage): void {
    this.#nodes = nodes;
    this.#answers.clear();
  }

  hear(news: NodeMessage): void {
    const { node } = news;
    const text = this.#nodes?.others[node] ?? location.host;
    const place = { host: '', port: 0, text };
    const problem = 'problem' in news ? news.problem : this.#strangeness(news, text);
    if (problem !== undefined || 'problem' in news) {
      this.#answers.set(node, { place, problem: new CliError(EXIT.nobodyAnswers, problem?.message ?? '', problem?.code) });
      this.#rateTracker.forget(node);
      this.#progress.miss(node);
      return;
    }
    const { asked, answered, status } = news;
    this.#answers.set(node, { place, status, clock: { least: status.time - answered, most: status.time - asked } });
    this.#rateTracker.hear(node, status);
    this.#progress.hear(news);
    this.#events.set(node, status.events ?? []);
  }

  hearHour({ node, hour }: HistoryMessage): void {
    this.#hours.set(node, { ...hour, heardAt: Date.now() });
  }

  /**
   * Returns a problem if the response came from another cluster, or from a node other than the expected one. Merging such a status would
   * give a wrong view.
   */
  #strangeness({ node, status }: StatusMessage, at: string): NodeProblem | undefined {
    const cluster = this.#own?.cluster ?? status.cluster;
    if (status.node === node && status.cluster === cluster) return undefined;
    return {
      code: 'STRANGER',
      message: `${at} is node ${status.node} of cluster ${status.cluster}, not node ${node} of cluster ${cluster}`,
    };
  }

  get #own(): OperatorStatus | undefined {
    const answer = this.#nodes && this.#answers.get(this.#nodes.self);
    return answer && 'status' in answer ? answer.status : undefined;
  }

  /** The current view; undefined until the node that serves the page has sent its own status. */
  get seen(): LiveView | undefined {
    const own = this.#own;
    if (own === undefined) return undefined;
    const view = withNewestLeaders(this.#progress.correct(viewOf([...this.#answers.values()])));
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
      hours: new Map(this.#hours),
    };
  }
}
