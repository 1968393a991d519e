import type { GroupStatus, NodeStatus } from '@synod/core';
import { whyNotReady } from '../../packages/operator/src/readiness.js';
import type { DeployedCluster } from './deployed-cluster.js';
import { BACKUP_KEY } from './foreign-backup.js';

/** Time in ms for which a leader may still count a crashed node as responding. */
const DETECTION_MS = 6000;
/** Min time in ms that the second voter of a cluster has run. */
const MIN_SECOND_VOTER_MS = 2500;

export type FoundingRule = 'restored data' | 'second cluster' | 'addition' | 'readiness' | 'advice';

/** The observed past of one volume. */
interface Volume {
  clusterId?: string;
  /** If the volume was restored, the ids of the clusters that existed then. */
  foreignIds?: ReadonlySet<string>;
  longestRunMs: number;
  /** Each set of nodes that was up while a node ran on this volume, as a string of their one-letter names. */
  readonly companions: Set<string>;
}

/**
 * Checks the rules of founding and automatic joining, from the nodes' status and from acknowledged writes alone. It assumes that all nodes
 * have all roles in all groups.
 */
export class FoundingInvariants {
  /** The first violation of each rule. */
  readonly violations = new Map<FoundingRule, string>();
  /** The nodes whose removal was requested. They may be outside any group. */
  readonly removed = new Set<string>();
  readonly #volumes = new WeakMap<object, Volume>();
  readonly #clusterIds = new Set<string>();
  /** The longest acknowledged list of keys, and the newest members, by cluster id and group. */
  readonly #keys = new Map<string, readonly string[]>();
  readonly #members = new Map<string, { readonly version: number; readonly voters: readonly string[] }>();
  /** The volumes that each node has run on. An addition may be decided after its volume is gone. */
  readonly #pastVolumes = new Map<string, Set<Volume>>();
  readonly #lastUpAt = new Map<string, number>();
  readonly #runningSince = new WeakMap<object, number>();

  constructor(private readonly cluster: DeployedCluster) {}

  #report(rule: FoundingRule, text: string): void {
    if (!this.violations.has(rule)) this.violations.set(rule, `${this.cluster.scheduler.now()} ms: ${text}`);
  }

  onRestored(id: string): void {
    this.#volumeOf(id).foreignIds = new Set(this.#clusterIds);
  }

  /** Call this with the status of all running nodes, and before each crash. */
  observe(running: readonly NodeStatus[]): void {
    const now = this.cluster.scheduler.now();
    for (const { node } of running) this.#lastUpAt.set(node, now);
    const up = [...this.#lastUpAt].flatMap(([node, at]) => (now - at <= DETECTION_MS ? node : [])).join('');
    for (const { node, identity } of running) {
      const [volume, process] = [this.#volumeOf(node), this.cluster.node(node)];
      const since = this.#runningSince.get(process) ?? now;
      this.#runningSince.set(process, since);
      volume.longestRunMs = Math.max(volume.longestRunMs, now - since);
      volume.companions.add(up);
      if (identity === undefined) continue;
      volume.clusterId = identity;
      this.#clusterIds.add(identity);
      if (volume.foreignIds?.has(identity)) this.#report('restored data', `${node} has adopted the id ${identity}`);
    }
    for (const status of running) {
      if (status.identity !== undefined)
        for (const { name: group } of this.cluster.deployment.groups)
          this.#checkAddition(`${status.identity} ${group}`, status.groups[group]!);
      if (whyNotReady(status) === undefined) this.#checkVotes(status);
      this.#checkAdvice(status);
    }
  }

  /** Checks a write that `node` has acknowledged. `before` is `acknowledged` from when the write began. */
  onAcknowledged(node: string, group: string, keys: readonly string[], before: ReadonlyMap<string, readonly string[]>): void {
    const { identity } = this.cluster.node(node).status();
    const { init, storages } = this.cluster;
    const log = `${identity} ${group}`;
    if (keys.length > (this.#keys.get(log)?.length ?? 0)) this.#keys.set(log, keys);
    const isRestored = keys[0] === BACKUP_KEY;
    if (this.#volumeOf(node).foreignIds && !isRestored) this.#report('restored data', `${node} serves ${group} without its backup`);
    if (init === undefined) return;
    if (before.get(log)?.some((key, i) => keys[i] !== key))
      this.#report('second cluster', `${node} serves ${group} without earlier writes`);
    if (!isRestored && identity !== [...this.#clusterIds][0])
      this.#report('second cluster', `${node} serves an empty cluster without init`);
    // Founding asks only the initial nodes. It cannot know of a cluster that lives on without any of them.
    const initial = this.cluster.initial.nodes.filter((other) => storages.has(other));
    if (!initial.some((other) => this.#volumeOf(other).clusterId === identity)) return;
    for (const other of initial)
      if ((this.#volumeOf(other).clusterId ?? identity) !== identity)
        this.#report('second cluster', `${node} acknowledges a write while ${other} has data of another cluster`);
  }

  get acknowledged(): ReadonlyMap<string, readonly string[]> {
    return new Map(this.#keys);
  }

  #checkAddition(log: string, { members = [], membersVersion: version = 0 }: GroupStatus): void {
    const known = this.#members.get(log) ?? { version: 0, voters: this.cluster.initial.nodes };
    if (version <= known.version) return;
    this.#members.set(log, { version, voters: members });
    const added = members.filter((node) => !known.voters.includes(node));
    // Of several additions between two observations, the first is unknown.
    const wasSafe = ({ longestRunMs, companions }: Volume): boolean =>
      known.voters.length === 1
        ? longestRunMs >= MIN_SECOND_VOTER_MS
        : [...companions].some((up) => 2 * known.voters.filter((voter) => up.includes(voter)).length > known.voters.length + 1);
    const hasShrunk = known.voters.some((voter) => !members.includes(voter));
    if (added.length > 0 && !hasShrunk && !added.some((node) => [...(this.#pastVolumes.get(node) ?? [])].some(wasSafe)))
      this.#report('addition', `the majority of ${log} depends on ${added}, added to ${known.voters}`);
  }

  #checkVotes({ node, identity, groups }: NodeStatus): void {
    for (const { name: group } of this.cluster.deployment.groups) {
      const { admitted, noVoteDiagnosis } = groups[group]!;
      const isFormed = this.#keys.has(`${identity} ${group}`);
      const isExcused = this.removed.has(node) && noVoteDiagnosis !== undefined && noVoteDiagnosis.code !== 'DATA_REPLACED';
      if (isFormed && !isExcused && (noVoteDiagnosis !== undefined || !admitted))
        this.#report('readiness', `${node} is ready without a vote in ${group}: ${noVoteDiagnosis?.code ?? 'not admitted'}`);
    }
  }

  #checkAdvice({ node, identity, groups }: NodeStatus): void {
    for (const [group, { obstacleDiagnosis: diagnosis }] of Object.entries(groups))
      if (diagnosis?.code === 'AWAITING_REMOVED_NODES' && diagnosis.isUnformed && this.#keys.has(`${identity} ${group}`))
        this.#report('advice', `${node} reports ${group} as unformed, although it has acknowledged writes`);
  }

  #volumeOf(node: string): Volume {
    const storage = this.cluster.storages.get(node)!;
    const volume = this.#volumes.get(storage) ?? { longestRunMs: 0, companions: new Set() };
    this.#volumes.set(storage, volume);
    this.#pastVolumes.set(node, (this.#pastVolumes.get(node) ?? new Set<Volume>()).add(volume));
    return volume;
  }
}
