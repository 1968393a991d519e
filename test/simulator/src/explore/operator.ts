import { majority } from '@synod/core';
import type { Subject, World } from '@synod/core/simulation';
import { isFormed, isOnRecord } from '../../../../packages/core/dist/simulation/faults/disk.js';
import type { DiskCopy } from '../../../../packages/core/dist/simulation/simulated-disk.js';
import { canDecideWithout } from '../changing-members.js';
import type { Connectivity } from './connectivity.js';
import { membersOf } from './current-members.js';
import { type Copies, isRestorable, someOf } from './restored.js';
import { ALL, describeStep, type Step } from './step.js';

/** Without faults, a membership change completes and every member can vote within this many ms. */
const CHANGE_TIMEOUT_MS = 60_000;
/** The maximum number of restores in one walk. */
const MAX_RESTORES = 2;
/** Connected nodes record the restart of a node within this many ms. */
const RECORD_TIMEOUT_MS = 1000;

type Of<Kind extends Step['do']> = Extract<Step, { do: Kind }>;

/** The simulated operator, which changes the membership and loses or copies disks, as far as the remaining nodes can tolerate. */
export class Operator {
  /** Members that lost their disks, and have not been replaced. */
  readonly #lost = new Set<string>();
  /** The pending membership changes, each with a description and whether it adds machines. */
  readonly #changes = new Map<string, boolean>();
  /** Nodes for which a change of roles was requested, whether or not it completed. */
  readonly #voteless = new Set<string>();
  /** The copies to restore after the walk. */
  readonly copies: Copies[] = [];
  /** The copies of each node's disk, newest first. */
  readonly #copies = new Map<string, readonly DiskCopy[]>();
  /** The newest data of the nodes that currently run on copies. */
  readonly #disks = new Map<string, DiskCopy>();

  constructor(
    private readonly world: World,
    private readonly subject: Subject<unknown>,
    private readonly connectivity: Connectivity,
  ) {}

  /** True if a node may crash. Until a lost member is replaced, all other members are needed. */
  get mayCrash(): boolean {
    return this.#lost.size === 0;
  }

  /** Gives every node its newest data back. */
  restoreNewestDisks(): void {
    for (const [node, newest] of this.#disks) {
      this.world.crash(node, 'kill');
      this.world.host(node).disk.restoreCurrent(newest);
    }
    this.#disks.clear();
  }

  loseDisk({ node, gone }: Of<'lose disk'>): boolean {
    const { world } = this;
    if (!this.#mayLose(node)) return false;
    world.wipe(node);
    if (gone === undefined) world.restart(node);
    else world.scheduler.schedule(() => world.host(node).up || world.restart(node), gone);
    return true;
  }

  copyDisk({ node }: Of<'copy disk'>): boolean {
    const { world } = this;
    if (!world.host(node).up || this.#disks.has(node)) return false;
    world.crash(node, 'kill');
    this.#copies.set(node, [world.host(node).disk.copy(), ...(this.#copies.get(node) ?? [])]);
    world.restart(node);
    return true;
  }

  changeMembers({ node, deadline, waits, ...changes }: Of<'members'>): boolean {
    const { world } = this;
    const { node: asked } = world.host(node);
    if (asked === undefined) return false;
    const { do: _, ...wished } = changes;
    // Newcomers have no record of earlier incarnations, so a majority might accept an old copy. (`consensus/RULES.md` §10)
    const come = wished.add.length + wished.replace.length > 0;
    if (come && this.#disks.size > 0) return false;
    for (const newcomer of wished.add) this.#addMachine(newcomer, node);
    for (const [name, roles] of Object.entries(wished.roles))
      if (!roles.includes('acceptor') && !roles.includes(ALL)) this.#voteless.add(name);
    const wish = describeStep({ ...changes, node, deadline, waits: 0 });
    this.#changes.set(wish, come);
    const end = (): void => void this.#changes.delete(wish);
    // The node may crash before it answers the request.
    world.host(node).ended$.subscribe(end);
    asked.members.change$(wished, { deadline }).subscribe({
      error: end,
      complete: () => {
        end();
        // The data of a replaced or added member counts again.
        for (const name of [...wished.replace, ...wished.remove]) this.#lost.delete(name);
      },
    });
    if (waits > 0) world.runUntil(() => !this.#changes.has(wish), waits);
    return true;
  }

  /** Adds a machine, unless it exists. */
  #addMachine(newcomer: string, asked: string): void {
    const { world } = this;
    if (world.hosts.has(newcomer)) return;
    world.add(newcomer);
    world.restart(newcomer);
    this.connectivity.addNodes(newcomer, asked);
  }

  /**
   * Returns true if the cluster can continue without this node's data: all nodes run and vote, and no pending change may need it. A
   * restarting node needs a majority of the others, so if the membership can change, no node may crash until this one is replaced.
   */
  #mayLose(node: string): boolean {
    const { world } = this;
    if (this.#disks.size > 0) return false;
    if (this.subject.newcomers === undefined)
      return isFormed(world, node) && world.cluster.playing('acceptor').includes(node) && world.mayWipe(node);
    const { members, isSettled } = membersOf(world);
    const voters = members.filter((id) => !this.#voteless.has(id));
    if (this.#lost.size > 0 || !isSettled || !members.includes(node) || !canDecideWithout([node], voters, this.subject.quorums ?? majority))
      return false;
    const vote = members.every((id) => {
      const groups = Object.values(world.host(id).node?.status().groups ?? {});
      // A node that joined later never takes part in the bootstrap.
      return world.host(id).running && groups.every(({ formed, admitted = formed }) => admitted !== false);
    });
    if (vote) this.#lost.add(node);
    return vote;
  }

  restoreDiskCopy({ node, copy }: Of<'roll back disk'>): boolean {
    const { world } = this;
    const { disk } = world.host(node);
    const old = this.#copies.get(node)?.[copy];
    if (old === undefined || this.#lost.size > 0 || [...this.#changes.values()].includes(true)) return false;
    // No member records the incarnations of a non-voting node. If it becomes a voter, it is admitted with its data at that time.
    if (this.#voteless.has(node)) return false;
    if (!this.#disks.has(node)) {
      // The other nodes can detect the old copy only if all of them have recorded a later incarnation.
      world.crash(node, 'kill');
      world.restart(node);
      if (!world.runUntil(() => isOnRecord(world, node), RECORD_TIMEOUT_MS)) return true;
    }
    world.crash(node, 'kill');
    if (!this.#disks.has(node)) this.#disks.set(node, disk.copy());
    disk.restore(old);
    world.restart(node);
    return true;
  }

  /** Copies disks. They are restored and checked after the walk, because that is asynchronous. */
  restore(nodes: readonly string[], executed: number): boolean {
    const { world } = this;
    if (!isRestorable(this.subject) || this.#disks.size > 0 || this.copies.length >= MAX_RESTORES) return false;
    const there = nodes.filter((id) => world.hosts.has(id));
    const disks = new Map(there.map((id) => [id, world.host(id).disk.copy()]));
    const random = world.random.split(`restored ${this.copies.length}`);
    const sets = someOf(there, random).map((some) => ({ nodes: some, holdAll: world.observers.holdAll(some) }));
    this.copies.push({ disks, sets, executed });
    return true;
  }

  /** Returns true if the other nodes can still decide, given their earlier losses. */
  canGoOnWithout(nodes: readonly string[]): boolean {
    const { topology, quorums = majority, newcomers, mayFail, mayLose } = this.subject;
    // More than a majority is needed if roles are on separate nodes, or if programs must be repaired.
    if (mayFail !== undefined || this.#disks.size > 0 || !topology.nodes.every((id) => topology.roles(id).includes(ALL))) return false;
    if (newcomers === undefined) {
      const missing = new Set([...this.world.wiped, ...nodes]);
      return mayLose?.(missing) ?? canDecideWithout([...missing], topology.nodes, quorums);
    }
    const { members, isSettled } = membersOf(this.world);
    if (!isSettled || this.#changes.size > 0 || this.#lost.size > 0 || this.#voteless.size > 0) return false;
    return canDecideWithout(nodes, members, quorums);
  }

  /** ChangesEnd: after the faults, every membership change that was not abandoned completes. */
  checkChangesEnd(): void {
    const { world } = this;
    if (this.#lost.size > 0 || world.runUntil(() => this.#changes.size === 0, CHANGE_TIMEOUT_MS, 50)) return;
    const waits = [...world.hosts.values()].flatMap(({ id, node }) =>
      Object.values(node?.status().groups ?? {}).flatMap(({ change }) => (change === undefined ? [] : [`${id}: ${change}`])),
    );
    world.report(
      'ChangesEnd',
      `${[...this.#changes.keys()].join(', and ')}, which is not done after a minute in which all was well\n  ${waits.join('\n  ')}`,
    );
    world.runFor(0);
  }

  /** AllVote: after the faults, every member that has its data votes. */
  checkAllVote(): void {
    const { world } = this;
    if (this.#changes.size > 0 || this.#copies.size > 0) return;
    const { members } = membersOf(world);
    const whole = members.filter((id) => !world.wiped.has(id) && !this.#lost.has(id) && !this.#voteless.has(id));
    const without = (): readonly string[] =>
      whole.flatMap((id) =>
        Object.values(world.host(id).node?.status().groups ?? {}).flatMap(({ noVote }) => (noVote ? [`${id}: ${noVote}`] : [])),
      );
    if (world.runUntil(() => without().length === 0, CHANGE_TIMEOUT_MS, 50)) return;
    world.report('AllVote', `a member has its data, and no vote after a minute in which all was well\n  ${without().join('\n  ')}`);
    world.runFor(0);
  }
}
