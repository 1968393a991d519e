import type { Node, NodeStatus } from '@synod/core';
import { catchError, forkJoin, map, of, tap } from 'rxjs';
import { whyNotReady } from '../../packages/operator/src/readiness.js';
import { DeployedCluster, hasSlip, type Machine } from './deployed-cluster.js';
import { FoundingInvariants, type FoundingRule } from './founding-invariants.js';
import type { Deployment } from './history.js';
import { DURABILITY_LIMITS, REJECTED_ORIGINAL_LIMIT } from './limits.js';
import { MembershipModel } from './membership-model.js';
import type { Volume } from './volume.js';
import { type Acknowledged, WriteLedger } from './write-ledger.js';

export const OBSERVATION_INTERVAL_MS = 250;
/** Time after which two connected voters have certainly recorded each other's start. */
const ENROLMENT_MS = 8000;
/** The errors with which a node may stop after an operator's mistake. */
const EXPECTED_FAILURES = ['OLD_DATA', 'OTHER_CLUSTER', 'CANNOT_JOIN'];
/** The errors with which a node may refuse a program that has a wrong identity. */
export const IDENTITY_FAILURES = ['CHANGED_ACCEPTORS', 'CHANGED_PROTOCOL'];

export type Rule =
  'durability' | 'progress' | 'change' | 'completion' | 'backup' | 'switch' | 'remedy' | 'restart' | 'restore' | 'failure' | FoundingRule;

/** A failed check. It ends the history. */
export class Violation extends Error {
  constructor(
    readonly rule: Rule,
    message: string,
  ) {
    super(message);
  }
}

/** A group has lost writes within a limit of the manual. It ends the step, and the operator restores the cluster. */
export class ExcusedLoss extends Error {}

/** A copy of some data, with the writes that were acknowledged when it was made. */
export interface Copy<Data> {
  readonly data: Data;
  readonly acknowledged: Acknowledged;
}

const isUniform = ({ roles = {}, groups, autoJoin }: Deployment): boolean =>
  autoJoin === true && Object.keys(roles).length === 0 && groups.every(({ members, quorums }) => !members && !quorums);

/** The state of one history, and the actions from which its steps are made. It observes the nodes whenever time passes. */
export class OperatorWeek {
  readonly cluster: DeployedCluster;
  readonly ledger = new WriteLedger();
  /** The events so far, for the report of a failure. */
  readonly journal: string[] = [];
  readonly snapshots = new Map<string, Copy<Volume>>();
  backup: (Copy<readonly Uint8Array[]> & { readonly clusterId: string | undefined }) | undefined;
  /** The number of changes and backups, and how many of them had to succeed or be refused for a documented reason. */
  readonly counts = { changes: 0, checkedChanges: 0, backups: 0, checkedBackups: 0 };
  /** The volumes that the operator has tried in the current repair. */
  readonly triedVolumes = new Set<Volume>();
  /** The number of the operator's change requests that have not ended. */
  pendingChanges = 0;
  /** Undefined if the deployment or a step breaks their assumptions. */
  founding: FoundingInvariants | undefined;
  /** True while the operator runs two clusters of one name on purpose. Only `founding` checks their writes. */
  hasTwoClusters = false;
  /** True once the history has reached a limit of durability. */
  hasReachedLimit = false;
  /** The groups that may lose writes under such a limit, until a restore or a complete repair. */
  readonly excusedGroups = new Set<string>();
  /** The time of the last start, stop or change of the network. */
  disturbedAt = 0;
  #model: MembershipModel;
  #violation: Violation | undefined;
  #loss: ExcusedLoss | undefined;
  #writes = 0;

  constructor(deployment: Deployment, seed: number) {
    this.cluster = new DeployedCluster(deployment, seed);
    this.#model = new MembershipModel(this.cluster);
    if (isUniform(deployment)) this.founding = new FoundingInvariants(this.cluster);
  }

  get now(): number {
    return this.cluster.scheduler.now();
  }

  get model(): MembershipModel {
    return this.#model.readVolumes();
  }

  /** Forgets the old cluster after a restore, except for the writes that the new one must have. */
  onRestored(kept: Acknowledged): void {
    this.ledger.reset(kept);
    this.snapshots.clear();
    this.excusedGroups.clear();
    this.backup = undefined;
    this.hasTwoClusters = false;
    this.#model = new MembershipModel(this.cluster);
    this.founding &&= new FoundingInvariants(this.cluster);
  }

  note(text: string): void {
    this.journal.push(`${(this.now / 1000).toFixed(2).padStart(7)} s  ${text}`);
  }

  /** Starts a machine, unless it is up or retired. Returns true if it has. */
  start(node: string): boolean {
    const { cluster } = this;
    const machine = cluster.machines.get(node);
    if (machine === undefined || machine.isUp || machine.isRetired) return false;
    this.#disturb(`start ${node}`);
    if (!machine.isClient) {
      const { model } = this;
      model.onStart(node);
      for (const spec of cluster.groups) {
        if (REJECTED_ORIGINAL_LIMIT.applies({ cluster, model, spec, node }))
          for (const other of machine.unmounted) other.mayBeRejected ||= other.generation === cluster.volume(node).generation;
        const limit = DURABILITY_LIMITS.find(({ applies }) => applies({ cluster, model, spec, node }));
        if (limit === undefined) continue;
        this.note(`${spec.name} may lose writes: ${limit.quotation}`);
        this.hasReachedLimit = true;
        this.excusedGroups.add(spec.name);
      }
    }
    cluster.launch(node);
    return true;
  }

  /** Returns true if the machine was up. */
  crash(node: string): boolean {
    this.observe();
    if (!this.cluster.machines.get(node)?.isUp) return false;
    this.#disturb(`crash ${node}`);
    this.cluster.crash(node);
    return true;
  }

  /** Stops a node as a signal does, and kills it if that takes too long. */
  stop(node: string): void {
    if (!this.cluster.machines.get(node)?.isUp) return;
    this.#disturb(`stop ${node}`);
    let hasStopped = false;
    const onStopped = (): void => void (hasStopped = true);
    const process = this.cluster.node(node) as Node & { stopGracefully$: Node['stop$'] };
    process.stopGracefully$().subscribe({ error: onStopped, complete: onStopped });
    this.runUntil(() => hasStopped, 30_000);
    this.cluster.crash(node);
  }

  /** Crashes a node, and replaces its volume, by default with an empty one. Returns the previous volume. */
  swapVolume(node: string, volume?: Volume): Volume | undefined {
    this.crash(node);
    this.#model.readVolumes();
    const { storages } = this.cluster;
    const previous = storages.get(node);
    if (volume === undefined) storages.delete(node);
    else storages.set(node, volume);
    return previous;
  }

  /** Mounts one of a node's unmounted volumes, and keeps the current one. */
  remount(node: string, volume: Volume): void {
    this.note(`mount an earlier volume of ${node}`);
    const { unmounted } = this.cluster.machine(node);
    const previous = this.swapVolume(node, volume);
    unmounted.splice(unmounted.indexOf(volume), 1, ...(previous ? [previous] : []));
  }

  partition(side: readonly string[]): void {
    this.#disturb(side.length > 0 ? `cut off ${side}` : 'heal the network');
    this.cluster.cutOff = side;
  }

  isRunning(node: string): boolean {
    return this.cluster.machines.get(node)?.isUp === true && this.cluster.node(node).status().state === 'running';
  }

  whyNotReady(node: string): string | undefined {
    return this.cluster.machine(node).isUp ? whyNotReady(this.cluster.node(node).status()) : 'the node is down';
  }

  /** Submits a read and a write, and checks their results. `onEnd` is called once both have ended, with the error of either. */
  write(caller: string, group: string, onEnd: (error?: Error) => void = () => {}): void {
    const { cluster, founding } = this;
    const [before, countAtCall] = [founding?.acknowledged, this.ledger.count(group)];
    const onWritten = (keys: readonly string[]): void => {
      if (!cluster.machine(caller).isClient) founding?.onAcknowledged(caller, group, keys, before!);
      if (!this.hasTwoClusters) this.#model.onAcknowledged(group);
    };
    const calls = [cluster.keys$(caller, group), cluster.put$(caller, String(++this.#writes), group).pipe(tap(onWritten))];
    const errors = calls.map((call$) =>
      call$.pipe(
        map((keys) => void this.#checkResult(caller, group, keys, countAtCall)),
        catchError((error: Error) => of(error)),
      ),
    );
    forkJoin(errors).subscribe(([ofRead, ofWrite]) => onEnd(ofWrite ?? (ofRead && new Error(`a read has failed: ${ofRead.message}`))));
  }

  #checkResult(caller: string, group: string, keys: readonly string[], countAtCall: number): void {
    const contradiction = this.hasTwoClusters ? undefined : this.ledger.record(group, keys, countAtCall);
    if (contradiction === undefined) return;
    const message = `${contradiction}, as ${caller} reports`;
    if (this.excusedGroups.has(group)) this.#loss ??= new ExcusedLoss(message);
    else this.#violation ??= new Violation('durability', message);
  }

  /** Submits a write to each group through each machine that is up, and does not wait. */
  writeEverywhere(): void {
    for (const { id, isUp, lists } of this.cluster.machines.values()) if (isUp) for (const group of lists.keys()) this.write(id, group);
  }

  run(ms: number): void {
    this.runUntil(() => false, ms);
  }

  /** Returns false on timeout. */
  runUntil(isReached: () => boolean, timeoutMs: number): boolean {
    for (const end = this.now + timeoutMs; !isReached(); this.observe()) {
      if (this.now >= end - 0.001) return false;
      this.cluster.run(Math.min(OBSERVATION_INTERVAL_MS, end - this.now));
    }
    return true;
  }

  /** Ends the processes that have failed, and throws the first `Violation` or `ExcusedLoss`. */
  observe(): void {
    const { cluster, founding } = this;
    for (const machine of cluster.machines.values()) if (machine.isUp && machine.failure !== undefined) this.#onFailure(machine);
    founding?.observe(this.#statuses());
    for (const [rule, text] of founding?.violations ?? []) this.#violation ??= new Violation(rule, text);
    if (this.#violation !== undefined) throw this.#violation;
    const loss = this.#loss;
    this.#loss = undefined;
    if (loss !== undefined) throw loss;
  }

  #onFailure(machine: Machine): void {
    const { id, failure, forgetsJoin } = machine;
    const { code = '', message, stack } = failure!;
    this.#disturb(`${id} has failed with ${code}: ${message}`);
    this.cluster.crash(id);
    if (code === 'OLD_DATA' && this.cluster.volume(id).mayBeRejected) this.cluster.volume(id).isOutdated = true;
    const isWrongAboutData = code === 'OLD_DATA' && !this.cluster.volume(id).isOutdated;
    const isExpected =
      (EXPECTED_FAILURES.includes(code) && !isWrongAboutData) ||
      (forgetsJoin && code === 'MISSING_JOIN') ||
      (hasSlip(machine) && IDENTITY_FAILURES.includes(code));
    if (!isExpected) this.#violation ??= new Violation('failure', `${id} has failed with ${code}: ${stack}`);
  }

  /** Labels the volumes with their cluster id, replicas and recorded starts. Call this before a volume is copied, and before the situation changes. */
  labelVolumes(): void {
    const { cluster } = this;
    for (const { id } of cluster.servers.filter(({ isUp }) => isUp)) {
      const [volume, { identity, groups }] = [cluster.volume(id), cluster.node(id).status()];
      volume.clusterId ??= identity;
      for (const [name, { admitted, noVote, applied = 0 }] of Object.entries(groups))
        if (admitted && noVote === undefined && applied > 0) volume.replicas.add(name);
      // A copy that votes has taken over, so its original lacks later votes.
      if (volume.isOutdated && Object.values(groups).some(({ admitted, noVote }) => admitted && noVote === undefined))
        for (const other of cluster.machine(id).unmounted) other.isOutdated ||= other.generation === volume.generation;
    }
    if (this.now - this.disturbedAt < ENROLMENT_MS || cluster.cutOff.length > 0) return;
    const running = this.#statuses();
    for (const { name } of cluster.groups) {
      const votes = ({ groups: { [name]: status } }: NodeStatus): boolean => status?.admitted === true && status.noVote === undefined;
      const volumes = running.filter(votes).map(({ node }) => cluster.volume(node));
      for (const { knownStarts } of volumes) for (const { generation, starts } of volumes) knownStarts.set(`${name} ${generation}`, starts);
    }
  }

  #disturb(text: string): void {
    this.note(text);
    this.labelVolumes();
    this.disturbedAt = this.now;
  }

  /** Returns the status of the running nodes. That is too expensive to do whenever time passes, unless `founding` needs it. */
  #statuses(): readonly NodeStatus[] {
    const { cluster } = this;
    return [...cluster.machines.values()]
      .flatMap(({ id, isUp, isClient }) => (isUp && !isClient ? { ...cluster.node(id).status(), node: id } : []))
      .filter(({ state }) => state === 'running');
  }
}
