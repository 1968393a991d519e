import type { LogClient } from '@synod/core';
import type { Invocation, SimulatedCluster, Subject, World } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { serves } from './availability.js';
import { CONDITIONS } from './conditions.js';
import { Hearing } from './connectivity.js';
import { LEADS, type Moments } from './event-waiter.js';
import type { Chronicle } from './executed-commands.js';
import type { Judge } from './invariant-checker.js';
import { Operator } from './operator.js';
import type { Copies } from './restored.js';
import { ALL, type Step } from './step.js';

/** ms after each step, in which messages that follow from it go to and fro: many times as long as one takes. */
const SETTLES = 3;
/** Nothing follows from these by itself, and what comes next may have to come at once. */
const AT_ONCE: readonly Step['do'][] = ['until', 'take', 'hear'];
/** What they wait for may follow from the step before. */
const WAITING: readonly Step['do'][] = ['until', 'take'];
/** The longest that somebody stands for election while the clocks of the others stand nearly still, ms. */
const STANDS = 1500;
/** ms after which whoever asks for promises asks again at the latest. */
const ASKS_AGAIN = 200;
/** Of 1000 ticks, so many that such a clock makes. */
const NEARLY_STILL = 100;
/**
 * Callers are told how long a command may still happen, which is true of clocks that go nearly right. So a clock goes wrong only once while the
 * same callers may wait, ms.
 */
const CLOCKS_GO_RIGHT = 60_000;

/** So often something else than a command is drawn, until it is about what commands are about, or until few draws are left. */
const DRAWS = 60;
const FEW_DRAWS = 20;

type Of<Kind extends Step['do']> = Extract<Step, { do: Kind }>;

/** What protocols trace when a node asks for the promises that it needs to lead. */
const STANDS_NOW = ['stand'];

/** ms for which nodes that run are watched in one step: an outage that could not happen would come to millions of events. */
const MOST_WATCHED = 120_000;

/** Makes the steps of a walk happen. Each returns whether it could. */
export class Player {
  readonly #world: World;
  readonly #hearing: Hearing;
  readonly #operator: Operator;
  #asked = 0;
  /** Until then no clock is slow again, ms. */
  #rightUntil = 0;

  /** Messages that follow from the last step may still go to and fro. */
  #isSettled = true;
  constructor(
    private readonly scene: SimulatedCluster<unknown>,
    private readonly subject: Subject<unknown>,
    private readonly moments: Moments,
    private readonly chronicle: Chronicle,
    private readonly judge: Judge,
  ) {
    this.#world = scene.world;
    this.#hearing = new Hearing(scene.world);
    this.#operator = new Operator(scene.world, subject, this.#hearing);
  }

  get nodes(): readonly string[] {
    return this.#hearing.nodes;
  }

  /** What is to be restored after the walk. */
  get copies(): readonly Copies[] {
    return this.#operator.copies;
  }

  /** Lets happen what follows from the last step, unless `next` waits for some of that. */
  settle(next: Step): void {
    if (this.#isSettled || WAITING.includes(next.do)) return;
    this.#isSettled = true;
    this.#world.runFor(SETTLES);
  }

  /** False if nothing came of it. */
  perform(step: Step): boolean {
    // Of a walk that was changed, the step that added it may be gone.
    if ('node' in step && step.node !== undefined && !this.#world.hosts.has(step.node)) return false;
    const done = this.#perform(step);
    if (done) this.#isSettled = AT_ONCE.includes(step.do);
    return done;
  }

  #perform(step: Step): boolean {
    const world = this.#world;
    switch (step.do) {
      case 'hear':
        this.#hearing.hear(step);
        return true;
      case 'release': {
        const held = world.network.holding.filter(([from, to]) => [from, ALL].includes(step.from) && [to, ALL].includes(step.to));
        for (const link of held) world.network.release(link, step.again);
        return held.length > 0;
      }
      case 'ask':
        return this.#ask(step);
      case 'pass':
        world.runFor(this.nodes.some((node) => world.host(node).up) ? Math.min(step.ms, MOST_WATCHED) : step.ms);
        return true;
      case 'far':
        this.#hearing.far(step);
        return true;
      case 'until':
        return this.#until(step);
      case 'take':
        return this.#take(step);
      case 'stand':
        return this.#stand(step);
      case 'pause':
        if (!world.host(step.node).up) return false;
        world.pause(step.node, step.ms);
        return true;
      case 'slow':
        return this.#slow(step);
      case 'full': {
        const host = world.host(step.node);
        if (!host.up || host.full) return false;
        host.full = true;
        world.scheduler.schedule(() => {
          host.full = false;
        }, step.ms);
        return true;
      }
      case 'stop': {
        const { node } = world.host(step.node);
        if (node === undefined || !this.#operator.mayDie) return false;
        node.stop$().subscribe({ complete: () => world.host(step.node).node === node && world.crash(step.node, 'kill') });
        return true;
      }
      case 'replace program':
        if (this.subject.programs === undefined || !this.#operator.mayDie || !this.subject.programs.change(world, step.node)) return false;
        world.crash(step.node, 'kill');
        world.restart(step.node);
        return true;
      case 'upgrade': {
        const client = world.host(step.node).up && (this.scene.of(world.host(step.node)) as Partial<LogClient>);
        if (!client || client.upgrade === undefined) return false;
        this.judge.isUpgraded = true;
        // What comes of it shows in the log: no promise is settled while virtual time goes on.
        client.upgrade({ deadline: 2000 }).catch(() => {});
        return true;
      }
      case 'serve':
        return serves(this.scene, this.#hearing, this.#operator, step);
      case 'crash':
        if (!world.host(step.node).up || !this.#operator.mayDie) return false;
        world.crash(step.node, step.how);
        return true;
      case 'start':
        if (world.host(step.node).up) return false;
        world.restart(step.node);
        return true;
      case 'clock':
        for (const node of step.nodes) if (world.hosts.has(node)) world.host(node).clockOffset = step.ms;
        return true;
      case 'members':
        return this.#operator.changeMembers(step);
      case 'lose disk':
        return this.#operator.loseDisk(step);
      case 'copy disk':
        return this.#operator.copyDisk(step);
      case 'put back':
        return this.#operator.putBack(step);
      case 'restore':
        return this.#operator.restore(step.nodes, this.chronicle.ops.length);
      case 'mend':
        this.#operator.mend();
        this.#hearing.all();
        world.heal(CONDITIONS.network);
        // Before anybody asks for anything: a change must not need the commands of others.
        this.#operator.changesEnd();
        this.scene.checkRecovery();
        this.#operator.allVote();
        return true;
    }
  }

  #until({ moment, node, within }: Of<'until'>): boolean {
    const stop = ({ node: at }: TracedEvent, now: string): void => {
      if (now === moment && (node === undefined || at === node)) this.#world.scheduler.stop();
    };
    this.moments.during(stop, () => this.#world.runFor(within));
    return true;
  }

  #take({ node, messages, within }: Of<'take'>): boolean {
    const { scheduler } = this.#world;
    let left = messages;
    const count = ({ event, node: at, from }: TracedEvent): void => {
      if (event === 'deliver' && at === node && (from as { readonly node: string }).node !== node && --left === 0) scheduler.stop();
    };
    this.moments.during(count, () => this.#world.runFor(within));
    return left <= 0;
  }

  #ask({ node, besides = [], what, times, apart, deadline, others = deadline, again = 0, pause }: Of<'ask'>): boolean {
    const { clients } = this.scene;
    const { workload } = this.subject;
    const there = [node, ...besides].filter((name) => this.#world.hosts.has(name));
    const asked = there.map((name) => this.#world.host(name)).filter(({ up, paused }) => up && !paused);
    if (asked.length === 0) return false;
    const random = this.#world.random.split(`asked ${this.#asked++}`);
    const usual = workload.probe('');
    const isWanted = ({ op, key }: Invocation, left: number): boolean =>
      what === 'elsewhere' ? op === usual.op && key !== usual.key : op !== usual.op && (key === usual.key || left < FEW_DRAWS);
    for (let i = 0; i < times; i++) {
      for (const { id } of asked.filter(({ up }) => up)) {
        const name = `${this.#asked}.${i}${id === node ? '' : id}`;
        let invocation = workload.probe(name);
        if (what !== 'command')
          for (let left = DRAWS; left > 0 && !isWanted(invocation, left); left--) invocation = workload.next(random, name);
        const waits = i % 2 === 0 ? deadline : others;
        const asked = clients.ask(id, invocation, { deadline: waits, retries: again, ...(pause !== undefined && { pause }) });
        if (again === 0) this.judge.toldInTime.asked(asked, waits);
      }
      if (apart > 0) this.#world.runFor(apart);
    }
    return true;
  }

  #slow({ node, ms }: Of<'slow'>): boolean {
    const world = this.#world;
    if (world.options.mostDrift !== undefined || world.now() < this.#rightUntil) return false;
    this.#rightUntil = world.now() + CLOCKS_GO_RIGHT;
    world.scheduler.schedule(world.host(node).drift(NEARLY_STILL), ms);
    return true;
  }

  #stand({ node, silence, unheard, late }: Of<'stand'>): boolean {
    const world = this.#world;
    if (!world.host(node).up) return false;
    const others = this.nodes.filter((other) => other !== node);
    const slow = (): (() => void)[] =>
      world.options.mostDrift === undefined ? others.map((other) => world.host(other).drift(NEARLY_STILL)) : [];
    let ends: readonly (() => void)[] = [];
    let stands = false;
    if (silence > 0) {
      this.#hearing.link(true);
      const hasStood = this.#happens(node, STANDS_NOW, () => world.runFor(silence));
      ends = slow();
      // Where nobody is asked before, others have stood as well: the last one has the highest ballot, and goes on asking.
      stands = hasStood && this.#happens(node, STANDS_NOW, (isThere) => world.runUntil(isThere, STANDS, 5));
      this.#hearing.link();
    } else ends = slow();
    const stood = (): void => this.#stood(node, unheard, late);
    if (late === 'promises' && stands) stood();
    else this.#happens(node, late === 'promises' ? STANDS_NOW : LEADS, (isThere) => world.runUntil(isThere, STANDS, 5), stood);
    for (const end of ends) end();
    if (late === 'promises') world.runUntil(() => world.network.holding.some(([, to]) => to === node), ASKS_AGAIN, 1);
    return true;
  }

  /** Lets something `happen`, and returns whether the node did one of these meanwhile; `then` is called at that very moment. */
  #happens(node: string, events: readonly string[], happen: (isThere: () => boolean) => void, then?: () => void): boolean {
    let isThere = false;
    const look = ({ event, node: at }: TracedEvent): void => {
      if (at !== node || !events.includes(event)) return;
      isThere = true;
      then?.();
    };
    this.moments.during(look, () => happen(() => isThere));
    return isThere;
  }

  #stood(node: string, unheard: boolean, late: Of<'stand'>['late']): void {
    if (late === 'promises') this.#hearing.narrow({ from: ALL, to: node, frames: 0, beyond: 'held' });
    else if (late === 'words') this.#hearing.narrow({ from: node, to: ALL, frames: 0, beyond: 'held' });
    else if (unheard) this.#hearing.narrow({ from: node, to: ALL, frames: 0, beyond: 'lost' });
  }
}
