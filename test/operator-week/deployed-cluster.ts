import { autoJoin, MEMORY, memoryStorage, memoryTransport, type NodeOptions, type Topology, topology } from '@synod/core';
import { SeededRandom } from '@synod/core/simulation';
import { defer, type Observable } from 'rxjs';
import { constantPart } from '../support/part.js';
import { type StartOptions, VirtualCluster } from '../support/virtual-cluster.js';
import type { Deployment, GroupSpec, Resource } from './history.js';
import { type KeyList, keyList, type ProtocolLine } from './program.js';
import { Volume } from './volume.js';

/** The one-way delays of slow links. */
const LINK_DELAYS_MS = [0, 1, 7, 40];

const drawDelays = (random: SeededRandom) => {
  const delays = new Map<string, number>();
  return (from: string, to: string): number => {
    const link = `${from} ${to}`;
    if (!delays.has(link)) delays.set(link, random.split(link).pick(LINK_DELAYS_MS));
    return delays.get(link)!;
  };
};

/** The machine of a member or a client. Its settings take effect at its next start. */
export interface Machine {
  readonly id: string;
  readonly isClient: boolean;
  isUp: boolean;
  startedAt: number;
  /** The error with which the last process has ended. */
  failure?: (Error & { readonly code?: string }) | undefined;
  /** The node was removed, and the operator no longer starts it or asks for its status. */
  isRetired: boolean;
  /** An added node gets the option `cluster` instead of `join`. */
  forgetsJoin: boolean;
  hasPreviousProgram: boolean;
  /** The lines of its program, by group. */
  readonly lines: Map<string, ProtocolLine | undefined>;
  shortOf?: Resource | undefined;
  /** Volumes that are not mounted, oldest first. */
  readonly unmounted: Volume[];
  /** The groups of the last process. */
  lists: ReadonlyMap<string, KeyList>;
}

/** Returns true if a machine's program has a wrong identity for some group. */
export const hasSlip = ({ lines }: Machine): boolean => [...lines.values()].some((line) => line?.slip !== undefined);

/** The machines, volumes and network of a deployment, with the settings that their operator has given them. */
export class DeployedCluster extends VirtualCluster {
  declare readonly storages: Map<string, Volume>;
  readonly machines = new Map<string, Machine>();
  /** The options `name` and `cluster`, which a restore may change. */
  name = 'synod';
  initial: Topology = this.topology;
  groups: readonly GroupSpec[];
  /** The lines of the operator's current program, by group. A line that was removed again is undefined. */
  readonly lines = new Map<string, ProtocolLine | undefined>();
  init: NodeOptions['init'];
  /** The option `seeds` of the initial nodes, and further `join` addresses of the others. */
  seeds: readonly string[];
  /** The machines on one side of a partition. */
  cutOff: readonly string[] = [];
  /** Returns the delay in ms of the frames on a link. */
  delayOf: (from: string, to: string) => number = () => 0;
  #volumes = 0;

  constructor(
    readonly deployment: Deployment,
    seed: number,
  ) {
    const { nodes, roles, groups, clients = [], seeds = [], needsInit } = deployment;
    const initial = topology(Object.fromEntries(nodes.map((id) => [id, roles?.[id] ?? ['*']])));
    super({ topology: initial, parts: groups.map((spec) => keyList(spec, initial)), mayFail: true, seed });
    this.groups = groups;
    this.seeds = seeds;
    this.init = needsInit ? false : undefined;
    for (const id of [...nodes, ...clients]) this.machine(id);
    if (deployment.slowLinks) this.delayOf = drawDelays(new SeededRandom(seed));
    this.#simulateLinks();
  }

  /** Returns a machine, which it creates if needed. */
  machine(id: string): Machine {
    const known = this.machines.get(id);
    if (known !== undefined) return known;
    const isClient = this.deployment.clients?.includes(id) ?? false;
    const flags = { isUp: false, isRetired: false, forgetsJoin: false, hasPreviousProgram: false };
    const machine = { id, isClient, ...flags, startedAt: 0, lines: new Map(this.lines), unmounted: [], lists: new Map() };
    this.machines.set(id, machine);
    return machine;
  }

  /** The machines that are meant to be members. */
  get servers(): readonly Machine[] {
    return [...this.machines.values()].filter(({ isClient, isRetired }) => !isClient && !isRetired);
  }

  /** Returns a node's mounted volume, which it creates if needed. */
  volume(id: string): Volume {
    const volume = this.storages.get(id) ?? this.newVolume(id);
    this.storages.set(id, volume);
    return volume;
  }

  newVolume(id: string): Volume {
    const generation = String(++this.#volumes).padStart(8, '0');
    return new Volume(generation.repeat(4), () => this.machine(id).shortOf === 'disk');
  }

  /** Returns the groups of a machine's program, or of the operator's current one. */
  program({ hasPreviousProgram, lines = this.lines }: Partial<Machine> = {}): ReadonlyMap<string, KeyList> {
    const options = { shortLogs: this.deployment.shortLogs, isPrevious: hasPreviousProgram };
    return new Map(this.groups.map((spec) => [spec.name, keyList(spec, this.topology, { ...options, line: lines.get(spec.name) })]));
  }

  /** Starts nodes with the current settings. A process that fails exits. */
  launch(...ids: readonly string[]): this {
    for (const id of ids) {
      const machine = this.machine(id);
      machine.lists = this.program(machine);
      const node = this.create(id, this.#optionsOf(machine));
      Object.assign(machine, { isUp: true, startedAt: this.scheduler.now(), failure: undefined });
      const onFailure = (error: Error): void => {
        if (!machine.isUp || this.node(id) !== node || machine.failure !== undefined) return;
        machine.failure = error;
        this.failures.push(error);
      };
      node.failure$.subscribe(onFailure);
      node.start$().subscribe({ error: onFailure });
    }
    return this;
  }

  override crash(...ids: readonly string[]): this {
    for (const id of ids) this.machine(id).isUp = false;
    return super.crash(...ids);
  }

  /** Appends a key, and emits all keys of the group. */
  put$(at: string, key: string, group: string): Observable<readonly string[]> {
    return defer(() => this.client(at, group).submit$(['put', key]) as Observable<readonly string[]>);
  }

  /** Emits all keys of the group. */
  keys$(at: string, group: string): Observable<readonly string[]> {
    return defer(() => this.client(at, group).query$(['keys', undefined]) as Observable<readonly string[]>);
  }

  client(at: string, group: string) {
    return this.node(at).of(this.machine(at).lists.get(group)!);
  }

  areConnected(one: string, other: string): boolean {
    return this.cutOff.includes(one) === this.cutOff.includes(other);
  }

  #optionsOf(machine: Machine): StartOptions {
    const { id, isClient, forgetsJoin, lists } = machine;
    const { name, initial, seeds, init } = this;
    const common = [...lists.values(), memoryTransport(this.memoryNetwork)];
    const addresses = [...new Set([...initial.nodes, ...seeds, ...this.servers.map((each) => each.id)])];
    if (isClient) return { name, isClient, join: addresses, parts: common };
    const place = initial.nodes.includes(id) || forgetsJoin ? { cluster: initial, seeds } : { join: addresses };
    const memory = constantPart(MEMORY, { isShort: () => machine.shortOf === 'memory' });
    const parts = [...common, memory, memoryStorage(this.volume(id)), ...(this.deployment.autoJoin ? [autoJoin()] : [])];
    return { name, ...place, init, parts };
  }

  #simulateLinks(): void {
    // A client appends random digits to its name.
    const machineAt = (address: string): string => address.split('-')[0]!;
    const join = this.memoryNetwork.join.bind(this.memoryNetwork);
    this.memoryNetwork.join = (address, transport) => {
      const [receive, to] = [transport.receive.bind(transport), machineAt(address)];
      transport.receive = (frame, sender) => {
        const from = machineAt(sender.reachedAt);
        if (!this.areConnected(from, to)) return true;
        const delayMs = this.delayOf(from, to);
        if (delayMs === 0) return receive(frame, sender);
        this.scheduler.schedule(() => void receive(frame, sender), delayMs);
        return true;
      };
      join(address, transport);
    };
  }
}
