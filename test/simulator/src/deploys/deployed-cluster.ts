import { createNode, MemoryStorage, memoryStorage, type Node, restoreNode, type SynodError, topology } from '@synod/core';
import { EntryType, type TraceEvent } from '@synod/core/consensus';
import { between } from '@synod/core/internal/simulation';
import { calm, type NodeParts, rough, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { defer, filter, retry, takeUntil, timer } from 'rxjs';
import type { ApplyEvent } from '../../../../packages/core/dist/consensus/trace-events.js';
import { copyFrom } from '../explore/restored.js';
import { type Log, type Program, programOf } from './program.js';
import { NEWCOMER, rolesOf, type Scenario, type Step } from './scenario.js';
import { StateCopies } from './state-copies.js';

const CLIENT = 'web';
/** The name of the cluster that a restore creates, and the node that gets its data. */
const RESTORED = { name: 'restored', self: 'a' };
const MAX_EVENTS = 2_000_000;
/** Max number of crash points that a node passes before a `crash` step kills it. */
const MAX_CRASH_POINTS = 30;
/** Max number of elections in a history. The faults explain far fewer. */
const MAX_ELECTIONS = 150;
const CHANGE_RETRY_MS = 1000;
const SWITCH_RETRY_MS = 100;
/** The names under which the executed entries with a draft are counted, apart from batches. */
const DRAFT_COUNTS: Readonly<Record<number, string>> = { [EntryType.Part]: 'parts', [EntryType.Barrier]: 'migrations' };

/** Receives a line about a node. */
export type Write = (node: string, line: string) => void;

/** A simulated cluster whose processes may each run another program, with its supervisor and its operator. */
export class DeployedCluster {
  readonly world: World;
  /** The nodes on which calls must succeed in the end. */
  readonly serving: Set<string>;
  /** The number of node failures by code, and of replicas that were outvoted. */
  readonly counts: Record<string, number> = {};
  readonly copies = new StateCopies();
  /** The releases that each machine has had, oldest first. */
  readonly #releases = new Map<string, number[]>();
  /** The machines that have had a deploy. */
  readonly #deployed = new Set([CLIENT, NEWCOMER]);
  readonly #programs = new Map<string, Program>();

  constructor(
    seed: number,
    readonly scenario: Scenario,
    readonly write?: Write,
    private readonly restoredData?: MemoryStorage,
  ) {
    const cluster = topology(rolesOf(scenario));
    const mayJoin = scenario.steps.some((step) => step.do === 'add');
    const nodes = [...cluster.nodes, CLIENT, ...(mayJoin ? [NEWCOMER] : [])];
    this.serving = new Set([...cluster.playing('proposer'), CLIENT]);
    this.world = new World({
      ...{ seed, nodes, cluster, network: scenario.isRough ? rough : calm, restart: between(500, 2000), mostEvents: MAX_EVENTS },
      create: (parts) => this.#create(parts),
      mayFail: (error) => scenario.format !== 12 && ((error as SynodError).code === 'REPLAY_DIFFERS' || !scenario.confirm),
    });
    const settings = this.world.random.split('settings');
    for (const node of nodes) this.#releases.set(node, [scenario.difference === 'setting' ? settings.pick([0, 0, 1, 2]) : 0]);
    for (const [node, { ended$ }] of this.world.hosts) ended$.subscribe(() => this.copies.onKilled(node));
  }

  get isRestored(): boolean {
    return this.restoredData !== undefined;
  }

  /** Follows the manual's steps to accept the new results of a replay: it restores the data directories, and returns the new cluster. */
  async restore(write?: Write): Promise<DeployedCluster> {
    const { world, scenario } = this;
    for (const node of world.up) world.crash(node, 'kill');
    const copies = world.members.map((node) => copyFrom(node, world.host(node).disk.copy()));
    const program = programOf(scenario, { release: 0, isDeployed: true, random: world.random.split('restore'), changedReplay: 'accept' });
    const storage = new MemoryStorage();
    await restoreNode(
      { ...RESTORED, cluster: world.cluster, confirm: () => true, confirmFounders: true },
      copies,
      memoryStorage(storage),
      program,
    );
    // With the same seed, the new processes would draw the session IDs of the old ones.
    return new DeployedCluster(world.options.seed + 1, { ...scenario, steps: [] }, write, storage);
  }

  isClient(node: string): boolean {
    return node === CLIENT;
  }

  logOn(id: string): Log {
    return (this.world.host(id).node as Node).of((this.#programs.get(id) as Program).group);
  }

  /** Requests log format 12 until every member supports it. The automatic switch would come after the history has ended. */
  requestSwitch(): void {
    const { world } = this;
    defer(() => this.logOn(CLIENT).upgrade({ deadline: CHANGE_RETRY_MS }))
      .pipe(retry({ delay: () => timer(SWITCH_RETRY_MS, world.scheduler) }), takeUntil(world.host(CLIENT).ended$))
      .subscribe({ complete: () => this.#count('switched') });
  }

  /** Begins a step, and schedules its end. */
  take(step: Exclude<Step, { do: 'idle' }>): void {
    const { network, scheduler, hosts } = this.world;
    const { nodes, ms } = step;
    const outgoing = nodes.flatMap((from) => [...hosts.keys()].map((to) => [from, to] as const));
    const others = [...hosts.keys()].filter((node) => !nodes.includes(node));
    const undoLater = (undo: () => void): void => void scheduler.schedule(undo, ms);
    switch (step.do) {
      case 'isolate':
        return undoLater(network.partition(nodes, others));
      case 'mute':
        return undoLater(network.sever(outgoing));
      case 'delay':
        return undoLater(network.degradeLinks(outgoing, (link) => ({ ...link, delay: between(ms / 10, ms / 2) })));
      case 'pause':
        for (const node of nodes) this.world.pause(node, ms);
        return;
      case 'add':
      case 'remove':
      case 'replace':
        return this.#changeMembers(step.do, nodes, ms);
      default:
        for (const node of nodes) this.#restart(node, step.do, ms, step.release);
    }
  }

  #restart(id: string, how: 'stop' | 'kill' | 'crash' | 'power cut', downMs: number, release: number | undefined): void {
    const { world } = this;
    const host = world.host(id);
    if (release !== undefined) this.#releases.get(id)?.push(release);
    if (release !== undefined) this.#deployed.add(id);
    if (!host.up) return;
    const ended = host.ended$.subscribe(() => {
      ended.unsubscribe();
      world.scheduler.schedule(() => world.restart(id), downMs);
    });
    const kill = (): void => void world.scheduler.schedule(() => ended.closed || world.crash(id, 'kill'));
    const exit = (): void => {
      this.copies.keep(id);
      kill();
    };
    if (how === 'crash') host.crashAfter(world.random.between(1, MAX_CRASH_POINTS), 'kill');
    else if (how !== 'stop') world.crash(id, how);
    else if (host.paused || !host.running) kill();
    else (host.node as Node & { stopGracefully$: Node['stop$'] }).stopGracefully$().subscribe({ error: exit, complete: exit });
  }

  #changeMembers(change: 'add' | 'remove' | 'replace', nodes: readonly string[], downMs: number): void {
    const { world } = this;
    for (const node of nodes) {
      // A change may be refused, so neither a new nor a removed node has to serve.
      this.serving.delete(node);
      if (change !== 'replace') continue;
      world.wipe(node);
      this.copies.onWiped(node);
      world.scheduler.schedule(() => world.restart(node), downMs);
    }
    const { node, ended$ } = world.host(CLIENT);
    node?.members
      .change$({ [change]: nodes })
      .pipe(retry({ delay: () => timer(CHANGE_RETRY_MS, world.scheduler) }), takeUntil(ended$))
      .subscribe({ complete: () => this.#count(`${change} completed`) });
  }

  #create(parts: NodeParts): Node {
    const { id } = parts;
    const releases = this.#releases.get(id) as number[];
    const program = programOf(this.scenario, {
      release: releases.at(-1) as number,
      isDeployed: this.isRestored || this.#deployed.has(id),
      random: parts.random.split('program'),
      onExecuted: (execution) => this.copies.onExecuted(id, execution),
    });
    this.#programs.set(id, program);
    this.write?.(id, `starts with release ${releases.at(-1)}`);
    const logged = (_node: string, level: string, message: string): void => this.write?.(id, `${level}: ${message}`);
    const restored = id === RESTORED.self && this.restoredData;
    const joins = id === NEWCOMER || this.world.wiped.has(id);
    const node = createNode(
      { self: id, cluster: this.world.cluster, joins, ...(this.isRestored && { name: RESTORED.name }) },
      simulated({ ...parts, observer: { ...parts.observer, logged } }),
      ...(this.isClient(id) ? [] : [restored ? memoryStorage(restored) : logStorage({ disk: parts.disk, segmentBytes: 65_536 })]),
      program,
    );
    node.failure$.subscribe((error) => {
      this.#count((error as SynodError).code);
      this.copies.keep(id);
      // The error asks the operator for the program that wrote the log.
      if (releases.length > 1) releases.pop();
    });
    node.trace$.pipe(filter(({ event }) => event === 'stand')).subscribe(() => {
      if (this.#count('elections') > MAX_ELECTIONS) this.world.report('Restless', `there were more than ${MAX_ELECTIONS} elections`);
    });
    node.trace$.subscribe((trace) => {
      if (trace.event === 'snapshot') this.copies.onSnapshotBegun(id, Number(trace.next));
      if (trace.event === 'snapshotted') this.copies.onSnapshotDurable(id, Number(trace.next));
      if (trace.event === 'snapshot installed') this.copies.onSnapshotReceived(id, String(trace.from));
    });
    node.trace$.subscribe((trace) => {
      if (trace.event !== 'apply') return;
      const { entry, refused } = trace as TraceEvent as ApplyEvent;
      if (entry.draft !== undefined) this.#count(refused ? 'drafts outdated' : (DRAFT_COUNTS[entry.type] ?? 'drafts'));
    });
    if (this.scenario.format === 12) return node;
    // Unless every replica runs the commands, an outvoted replica is a bug, so the host stops it at this event.
    const isOutvoted = ({ event }: { readonly event: string }): boolean => event === 'outvoted';
    node.trace$.pipe(filter(isOutvoted)).subscribe(() => this.#count('outvoted'));
    return Object.assign(node, { trace$: node.trace$.pipe(filter((event) => !isOutvoted(event))) });
  }

  #count(name: string): number {
    return (this.counts[name] = (this.counts[name] ?? 0) + 1);
  }
}
