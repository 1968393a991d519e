import {
  CliError,
  type ClosedOperatorStatus,
  type ClusterView,
  EXIT,
  type Finding,
  findingsOf,
  isHanging,
  type PastEvent,
  type StatusResult,
  uncheckedNodes,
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
  readonly name: string;
  /** The wall-clock time of the node that serves the feed, in ms since the epoch. */
  readonly now: number;
  /** When the oldest of the nodes' statuses was received, on the same clock. */
  readonly oldestStatusAt: number;
  readonly view: ClusterView;
  readonly findings: readonly Finding[];
  /** For each node that does not respond, a human-readable reason. */
  readonly problems: ReadonlyMap<string, string>;
  readonly paces: ReadonlyMap<string, NodeRates>;
  /** Each node's recent events, as of its last response. */
  readonly events: ReadonlyMap<string, readonly PastEvent[]>;
  /** Each node's metrics history. */
  readonly hours: ReadonlyMap<string, ReceivedHistory>;
}

/** The last time at which another node was seen to respond. */
export interface Sighting {
  readonly node: string;
  /** The node's admin address. */
  readonly at: string;
  /** When the node's last status arrived at the node that serves the feed, in ms since the epoch. */
  readonly time: number;
  /** True if a later request to the node has failed. */
  readonly hasFailedSince: boolean;
}

const NOT_CHECKED_ADVICE =
  'Give every node an operator port that the others can reach, and the same SYNOD_SECRET. If the ports have other addresses, list them in the option "nodes" of operator().';

/** Returns the findings of `synod why`, without its advice on the command's arguments. */
const findingsIn = (view: ClusterView, justFailed: readonly string[]): readonly Finding[] => {
  // These findings take a node for running, because older statuses still list it as connected.
  const isCurrent = ({ code, nodes }: Finding): boolean =>
    !['NOT_CHECKED', 'CUT_OFF'].includes(code) || !nodes.some((node) => justFailed.includes(node));
  const found = findingsOf(view)
    .filter(isCurrent)
    .map((finding) => (finding.code === 'NOBODY_ANSWERS' ? { ...finding, advice: '' } : finding));
  const unchecked = uncheckedNodes(view)
    .filter(isCurrent)
    .map((finding) => ({ ...finding, advice: NOT_CHECKED_ADVICE }));
  return [...found.filter(({ weight }) => weight !== 'note'), ...unchecked, ...found.filter(({ weight }) => weight === 'note')];
};

export class LiveViewBuilder {
  #nodes: NodesMessage | undefined;
  readonly #answers = new Map<string, StatusResult>();
  /** For each node that has stopped responding, the nodes whose last status is older than that, and may still list it as connected. */
  readonly #unaware = new Map<string, Set<string>>();
  readonly #rateTracker = new RateTracker();
  #progress = new ReplicationLag();
  readonly #events = new Map<string, readonly PastEvent[]>();
  readonly #histories = new Map<string, ReceivedHistory>();
  readonly #sightings = new Map<string, Sighting>();
  /** True once every node has responded or failed since the feed connected. */
  #isComplete = false;

  /** `ownAddress` is the address at which the browser reaches the node that serves the page. */
  constructor(private readonly ownAddress: string) {}

  onNodes(nodes: NodesMessage): void {
    this.#nodes = nodes;
    const isListed = (node: string): boolean => node === nodes.self || Object.hasOwn(nodes.others, node);
    for (const node of this.#answers.keys()) if (!isListed(node)) this.#forget(node);
    for (const [node, { at }] of this.#sightings) if (nodes.others[node] !== at) this.#sightings.delete(node);
  }

  /** Discards the nodes' responses, so that none of them appears in a view after the feed has resumed. */
  onLost(): void {
    for (const node of this.#answers.keys()) this.#forget(node);
    this.#progress = new ReplicationLag();
    this.#nodes = undefined;
    this.#isComplete = false;
  }

  #forget(node: string): void {
    this.#answers.delete(node);
    this.#unaware.delete(node);
    this.#rateTracker.remove(node);
  }

  /** The other members that have sent a status since the page was opened. */
  get sightings(): readonly Sighting[] {
    return [...this.#sightings.values()];
  }

  onNodeMessage(message: NodeMessage): void {
    const { node } = message;
    const at = this.#nodes?.others[node];
    const text = at ?? this.ownAddress;
    const address = { host: '', port: 0, text };
    const problem = 'problem' in message ? message.problem : this.#identityMismatch(message, text);
    if (problem !== undefined || 'problem' in message) {
      if (this.#hasStatus(node)) this.#unaware.set(node, new Set(this.#answers.keys()));
      this.#answers.set(node, {
        place: address,
        problem: new CliError(EXIT.noResponse, problem?.message ?? '', problem?.code, problem?.portState),
      });
      this.#rateTracker.remove(node);
      this.#progress.markUnresponsive(node);
      const history = this.#histories.get(node);
      if (history !== undefined) this.#histories.set(node, { ...history, hasFailedSince: true });
      const sighting = this.#sightings.get(node);
      if (sighting !== undefined) this.#sightings.set(node, { ...sighting, hasFailedSince: true });
      return;
    }
    const { asked, answered, status } = message;
    this.#answers.set(node, { place: address, status, clock: { least: status.time - answered, most: status.time - asked } });
    this.#unaware.delete(node);
    for (const nodes of this.#unaware.values()) nodes.delete(node);
    this.#rateTracker.onStatus(node, status);
    this.#progress.onStatus(message);
    this.#events.set(node, status.events ?? []);
    if (at !== undefined) this.#sightings.set(node, { node, at, time: answered, hasFailedSince: false });
  }

  #hasStatus(node: string): boolean {
    return 'status' in (this.#answers.get(node) ?? {});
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

  /** Returns the current state of the cluster, or undefined until every node has responded or failed once. */
  build(): LiveView | undefined {
    const own = this.#own;
    if (own === undefined) return undefined;
    this.#isComplete ||= Object.keys(this.#nodes?.others ?? {}).every((node) => this.#answers.has(node));
    if (!this.#isComplete) return undefined;
    const answers = [...this.#answers.values()];
    const justFailed = [...this.#unaware].filter(([, nodes]) => [...nodes].some((node) => this.#hasStatus(node))).map(([node]) => node);
    const hung = [...this.#answers].flatMap(([node, answer]) => ('problem' in answer && isHanging(answer) ? node : []));
    const view = withNewestLeaders(this.#progress.withCorrectedLag(viewOf(answers, justFailed, hung)));
    const problems = [...this.#answers].flatMap(([node, answer]): [string, string][] =>
      'problem' in answer ? [[node, answer.problem.message]] : [],
    );
    return {
      self: own.node,
      name: own.cluster ?? '',
      now: own.time,
      oldestStatusAt: Math.min(...answers.flatMap((answer) => ('status' in answer ? answer.status.time - answer.clock.least : []))),
      view,
      findings: findingsIn(view, justFailed),
      problems: new Map(problems),
      paces: this.#rateTracker.all,
      events: new Map(this.#events),
      hours: new Map(this.#histories),
    };
  }
}
