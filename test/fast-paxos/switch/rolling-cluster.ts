import { colocated, type GroupStatus, group, type MemoryStorage, multiPaxos, type Part, type Quorums, quorums, state } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import type { Recovered } from '@synod/core/storage';
import type { FastPaxosSettings, FastQuorums } from '@synod/fast-paxos';
import { whyNotReady } from '@synod/operator';
import type { Observable } from 'rxjs';
import { expect } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { findingsIn } from '../../support/findings.js';
import { type StartOptions, VirtualCluster, type VirtualClusterOptions } from '../../support/virtual-cluster.js';

const list = state({
  initial: { ids: [] as string[] },
  apply: (value, id: string) => value.ids.push(id) - 1,
  read: (value, _: string) => value.ids,
});

export const programOf = (protocol: ReturnType<typeof multiPaxos>, ...parts: readonly Part[]) => group('list', protocol, list, ...parts);
export type Program = ReturnType<typeof programOf>;

export const switching = (rule?: Quorums, settings: FastPaxosSettings = {}): Program =>
  programOf(fastPaxos({ startedAs: 'multiPaxos', ...settings }), ...(rule ? [quorums(rule)] : []));

export const [CLASSIC, FAST] = [programOf(multiPaxos()), switching()];

/** A custom rule whose fast quorum is the voters of one site. */
export const home =
  (site: string): FastQuorums =>
  (members) => {
    const local = members.filter((node) => site.includes(node));
    const isMajority = (nodes: ReadonlySet<string>) => 2 * members.filter((node) => nodes.has(node)).length > members.length;
    return {
      members,
      isFast: (nodes) => local.every((node) => nodes.has(node)),
      isPhase1: (nodes) => isMajority(nodes) && local.some((node) => nodes.has(node)),
      isPhase2: isMajority,
      fingerprint: `home(${local};${members})`,
    };
  };

/** A cluster with one group, a list, whose nodes are named by letters and run different programs. */
export class RollingCluster extends VirtualCluster {
  readonly #programs = new Map<string, Program>();
  readonly #options = new Map<string, StartOptions>();
  readonly #written: string[] = [];

  constructor(nodes: string, first: Program, options: VirtualClusterOptions = {}, hasDiscovery = false) {
    super({ topology: colocated([...nodes]), ...(!hasDiscovery && { network: { ...calm, delay: always(5) } }), ...options });
    for (const id of nodes) this.deploy(id, first);
    this.run(2000);
  }

  /** Starts a node with a program, after a crash if it is running. It keeps its other options. */
  deploy(id: string, program: Program, options = this.#options.get(id) ?? {}): this {
    this.#programs.set(id, program);
    this.#options.set(id, options);
    this.restart(id, { ...options, parts: [program, ...(options.parts ?? [])] });
    return this;
  }

  /** Restarts one node at a time, and writes on each as soon as it is ready. */
  roll(nodes: string, program: Program): this {
    for (const id of nodes) this.stopGracefully(id).deploy(id, program).untilReady(id).write(id);
    return this;
  }

  /** Replaces each founder with a node of the same name and new data. */
  replaceFounders(): this {
    for (const id of this.topology.nodes) {
      this.wipe(id).deploy(id, this.#programs.get(id) as Program, { joins: true });
      expect(
        this.change(
          { replace: [id] },
          this.running.find((other) => other !== id),
        ),
      ).not.toBeInstanceOf(Error);
      this.untilReady(id);
    }
    return this;
  }

  change(changes: Parameters<ReturnType<VirtualCluster['node']>['members']['change$']>[0], at = this.running[0]): unknown {
    return this.outcome(this.node(at as string).members.change$(changes));
  }

  lead(to: string): this {
    // A failure shows as a timeout below.
    if (this.leader() !== to)
      this.node(this.leader())
        .transferLeadership({ to })
        .catch(() => {});
    return this.runUntil(() => this.status(to).leader === to, 10_000);
  }

  status(id = this.leader()): GroupStatus {
    return this.node(id).status().groups.list as GroupStatus;
  }

  notReady(id: string): string | undefined {
    return whyNotReady(this.node(id).status());
  }

  untilReady(id: string): this {
    return this.runUntil(() => this.notReady(id) === undefined, 30_000, 20);
  }

  /** Waits until the switch to these quorums is complete on every running member. */
  untilActive(activeQuorums: string): this {
    const isDone = ({ members, change, wantedQuorums, ...status }: GroupStatus, id: string): boolean =>
      !members?.includes(id) || (status.activeQuorums === activeQuorums && (change ?? wantedQuorums) === undefined);
    return this.runUntil(() => this.running.every((id) => isDone(this.status(id), id)), 30_000, 50);
  }

  append$(at: string, id: string): Observable<number> {
    return this.node(at)
      .of(this.#programs.get(at) as Program)
      .submit$(id);
  }

  write(at: string): this {
    const id = `${this.#written.length} at ${at}`;
    expect(this.outcome(this.append$(at, id))).toBeTypeOf('number');
    this.#written.push(id);
    return this;
  }

  read(at: string): readonly string[] {
    const client = this.node(at).of(this.#programs.get(at) as Program);
    return this.outcome(client.query$('all')) as readonly string[];
  }

  /** Expects every running node to read each acknowledged write once, and in order. */
  expectAllWrites(): void {
    for (const id of this.running) expect(this.read(id)).toEqual(this.#written);
  }

  /** Reads the data of a node that is down. */
  dataOf(node: string) {
    const storage = this.storages.get(node) as MemoryStorage;
    const identity = { cluster: this.node(node).status().cluster as string, node };
    const data = this.outcome(storage.open({ ...identity, newGeneration: '' })) as Recovered;
    this.outcome(storage.close());
    return { ...data, ...identity };
  }

  findings(): readonly unknown[] {
    return findingsIn(this);
  }
}
