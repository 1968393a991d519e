import { majority } from '@synod/core';
import { type DiskCopy, isFormed, isOnRecord, type Subject, type World } from '@synod/core/simulation';
import { canDecideWithout } from '../changing-members.js';
import type { Hearing } from './connectivity.js';
import { membersOf } from './current-members.js';
import { type Copies, isRestorable, someOf } from './restored.js';
import { ALL, describeStep, type Step } from './step.js';

/** ms in which a change of members ends when all is well, and every member gets its vote. */
const ENDS = 60_000;
/** Disks are copied for a restore at most so many times in a walk. */
const MOST_COPIES = 2;
/** Within so many ms the others have recorded that a node has started, if they hear it. */
const RECORDS = 1000;

type Of<Kind extends Step['do']> = Extract<Step, { do: Kind }>;

/** Whoever runs the cluster: changes its members, loses disks and copies them, as far as the others can go on meanwhile. */
export class Operator {
  /** Members whose disks were lost, and that were not taken in again. */
  readonly #lost = new Set<string>();
  /** Changes of members that were asked for, and are not done: in words, and whether machines come with them. */
  readonly #changes = new Map<string, boolean>();
  /** Nodes that were to play other roles alone, whether they have done so since or not. */
  readonly #voteless = new Set<string>();
  /** What is to be restored after the walk. */
  readonly copies: Copies[] = [];
  /** By node, copies of its disk, the last one first. */
  readonly #copies = new Map<string, readonly DiskCopy[]>();
  /** What was on the disks of nodes that run on copies. */
  readonly #disks = new Map<string, DiskCopy>();

  constructor(
    private readonly world: World,
    private readonly subject: Subject<unknown>,
    private readonly hearing: Hearing,
  ) {}

  /** Whether a node may die: until a lost one is taken in again, all others are needed. */
  get mayDie(): boolean {
    return this.#lost.size === 0;
  }

  /** All run on the newest data that they have had. */
  mend(): void {
    for (const [node, newest] of this.#disks) {
      this.world.crash(node, 'kill');
      this.world.host(node).disk.putRight(newest);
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
    // Newcomers have recorded nobody's past life, so an old copy may find a majority that does not know better. (`consensus/RULES.md` §10)
    const come = wished.add.length + wished.replace.length > 0;
    if (come && this.#disks.size > 0) return false;
    for (const newcomer of wished.add) this.#come(newcomer, node);
    for (const [name, roles] of Object.entries(wished.roles))
      if (!roles.includes('acceptor') && !roles.includes(ALL)) this.#voteless.add(name);
    const wish = describeStep({ ...changes, node, deadline, waits: 0 });
    this.#changes.set(wish, come);
    const end = (): void => void this.#changes.delete(wish);
    // Its node may die with the question.
    world.host(node).ended$.subscribe(end);
    asked.members.change$(wished, { deadline }).subscribe({
      error: end,
      complete: () => {
        end();
        // Who was taken in anew has data that count again.
        for (const name of [...wished.replace, ...wished.remove]) this.#lost.delete(name);
      },
    });
    if (waits > 0) world.runUntil(() => !this.#changes.has(wish), waits);
    return true;
  }

  /** A new machine, unless it is there already. */
  #come(newcomer: string, asked: string): void {
    const { world } = this;
    if (world.hosts.has(newcomer)) return;
    world.add(newcomer);
    world.restart(newcomer);
    this.hearing.comes(newcomer, asked);
  }

  /**
   * Whether the others can go on without these data: all run and vote, and no change is under way that may need them. A node that starts needs a
   * majority of the others, so where members change nobody dies either until this one is taken in again.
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
      // One that came later is never formed.
      return world.host(id).running && groups.every(({ formed, admitted = formed }) => admitted !== false);
    });
    if (vote) this.#lost.add(node);
    return vote;
  }

  putBack({ node, copy }: Of<'put back'>): boolean {
    const { world } = this;
    const { disk } = world.host(node);
    const old = this.#copies.get(node)?.[copy];
    if (old === undefined || this.#lost.size > 0 || [...this.#changes.values()].includes(true)) return false;
    // Nobody has the lives of a node on record that has no vote. If it gets one, it is taken in with what it has then.
    if (this.#voteless.has(node)) return false;
    if (!this.#disks.has(node)) {
      // Only a life that all have recorded tells them that the copy is old.
      world.crash(node, 'kill');
      world.restart(node);
      if (!world.runUntil(() => isOnRecord(world, node), RECORDS)) return true;
    }
    world.crash(node, 'kill');
    if (!this.#disks.has(node)) this.#disks.set(node, disk.copy());
    disk.restore(old);
    world.restart(node);
    return true;
  }

  /** Copies disks. What becomes of them is looked at after the walk: it takes a while in real time. */
  restore(nodes: readonly string[], executed: number): boolean {
    const { world } = this;
    if (!isRestorable(this.subject) || this.#disks.size > 0 || this.copies.length >= MOST_COPIES) return false;
    const there = nodes.filter((id) => world.hosts.has(id));
    const disks = new Map(there.map((id) => [id, world.host(id).disk.copy()]));
    const random = world.random.split(`restored ${this.copies.length}`);
    const sets = someOf(there, random).map((some) => ({ nodes: some, holdAll: world.observers.holdAll(some) }));
    this.copies.push({ disks, sets, executed });
    return true;
  }

  /** Whether all others can decide, whatever they have lost before. */
  canGoOnWithout(nodes: readonly string[]): boolean {
    const { topology, quorums = majority, newcomers, mayFail, mayLose } = this.subject;
    // Where roles are apart, or somebody must repair programs, more than a majority is needed.
    if (mayFail !== undefined || this.#disks.size > 0 || !topology.nodes.every((id) => topology.roles(id).includes(ALL))) return false;
    if (newcomers === undefined) {
      const missing = new Set([...this.world.wiped, ...nodes]);
      return mayLose?.(missing) ?? canDecideWithout([...missing], topology.nodes, quorums);
    }
    const { members, isSettled } = membersOf(this.world);
    if (!isSettled || this.#changes.size > 0 || this.#lost.size > 0 || this.#voteless.size > 0) return false;
    return canDecideWithout(nodes, members, quorums);
  }

  /** A change of members that nobody gave up ends once all is well. */
  changesEnd(): void {
    const { world } = this;
    if (this.#lost.size > 0 || world.runUntil(() => this.#changes.size === 0, ENDS, 50)) return;
    const waits = [...world.hosts.values()].flatMap(({ id, node }) =>
      Object.values(node?.status().groups ?? {}).flatMap(({ change }) => (change === undefined ? [] : [`${id}: ${change}`])),
    );
    world.report(
      'ChangesEnd',
      `${[...this.#changes.keys()].join(', and ')}, which is not done after a minute in which all was well\n  ${waits.join('\n  ')}`,
    );
    world.runFor(0);
  }

  /** Every member that has its data votes, once all is well. */
  allVote(): void {
    const { world } = this;
    if (this.#changes.size > 0 || this.#copies.size > 0) return;
    const { members } = membersOf(world);
    const whole = members.filter((id) => !world.wiped.has(id) && !this.#lost.has(id) && !this.#voteless.has(id));
    const without = (): readonly string[] =>
      whole.flatMap((id) =>
        Object.values(world.host(id).node?.status().groups ?? {}).flatMap(({ noVote }) => (noVote ? [`${id}: ${noVote}`] : [])),
      );
    if (world.runUntil(() => without().length === 0, ENDS, 50)) return;
    world.report('AllVote', `a member has its data, and no vote after a minute in which all was well\n  ${without().join('\n  ')}`);
    world.runFor(0);
  }
}
