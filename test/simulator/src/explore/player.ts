import type { LogClient } from '@synod/core';
import type { Invocation, Subject, World } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import type { SimulatedCluster } from '../../../../packages/core/dist/simulation/simulated-cluster.js';
import { serves } from './availability.js';
import { CONDITIONS } from './conditions.js';
import { Connectivity } from './connectivity.js';
import { type EventWaiter, LEADS } from './event-waiter.js';
import type { ExecutedCommands } from './executed-commands.js';
import type { InvariantChecker } from './invariant-checker.js';
import { Operator } from './operator.js';
import type { Copies } from './restored.js';
import { ALL, type Step } from './step.js';

/** The time in ms after each step in which the resulting messages are exchanged. It covers many round trips. */
const SETTLE_MS = 3;
/** These steps have no effects of their own, so the next step follows immediately. */
const AT_ONCE: readonly Step['do'][] = ['until', 'receive', 'connect'];
/** These steps may wait for an effect of the previous step. */
const WAITING: readonly Step['do'][] = ['until', 'receive'];
/** The maximum length in ms of a campaign during which the clocks of the other nodes are stalled. */
const MAX_CAMPAIGN_MS = 1500;
/** The maximum time in ms after which a candidate repeats its Prepare. */
const PREPARE_RETRY_MS = 200;
/** The rate of a stalled clock, per mille. */
const STALLED_RATE_PER_MILLE = 100;
/**
 * The expiry that callers are given assumes nearly correct clocks. So a clock stalls at most once in this many ms, which is the longest
 * that a caller waits.
 */
const STALL_INTERVAL_MS = 60_000;

/** The maximum number of draws for a read on the usual key. The last `FEW_DRAWS` accept any key. */
const DRAWS = 60;
const FEW_DRAWS = 20;

type Of<Kind extends Step['do']> = Extract<Step, { do: Kind }>;

/** The events that protocols trace when a node starts phase 1. */
const CAMPAIGN_EVENTS = ['stand'];

/** The maximum length in ms of a step while nodes are running. Otherwise a skipped outage would produce millions of events. */
const MAX_STEP_MS = 120_000;

/** Performs the steps of a walk. */
export class Player {
  readonly #world: World;
  readonly #connectivity: Connectivity;
  readonly #operator: Operator;
  #asked = 0;
  /** No clock stalls again before this time, in ms. */
  #noStallUntil = 0;

  /** False while messages caused by the last step may be in flight. */
  #isSettled = true;
  constructor(
    private readonly scene: SimulatedCluster<unknown>,
    private readonly subject: Subject<unknown>,
    private readonly moments: EventWaiter,
    private readonly executedCommands: ExecutedCommands,
    private readonly checker: InvariantChecker,
  ) {
    this.#world = scene.world;
    this.#connectivity = new Connectivity(scene.world);
    this.#operator = new Operator(scene.world, subject, this.#connectivity);
  }

  get nodes(): readonly string[] {
    return this.#connectivity.nodes;
  }

  /** The copies to restore after the walk. */
  get copies(): readonly Copies[] {
    return this.#operator.copies;
  }

  /** Runs the effects of the last step, unless `next` waits for one of them. */
  settle(next: Step): void {
    if (this.#isSettled || WAITING.includes(next.do)) return;
    this.#isSettled = true;
    this.#world.runFor(SETTLE_MS);
  }

  /** Returns false if the step could not be performed, or had no effect. */
  perform(step: Step): boolean {
    // Shrinking may have removed the step that added this node.
    if ('node' in step && step.node !== undefined && !this.#world.hosts.has(step.node)) return false;
    const done = this.#perform(step);
    if (done) this.#isSettled = AT_ONCE.includes(step.do);
    return done;
  }

  #perform(step: Step): boolean {
    const world = this.#world;
    switch (step.do) {
      case 'connect':
        this.#connectivity.replace(step);
        return true;
      case 'release': {
        const held = world.network.holding.filter(([from, to]) => [from, ALL].includes(step.from) && [to, ALL].includes(step.to));
        for (const link of held) world.network.release(link, step.again);
        return held.length > 0;
      }
      case 'call':
        return this.#call(step);
      case 'wait':
        world.runFor(this.nodes.some((node) => world.host(node).up) ? Math.min(step.ms, MAX_STEP_MS) : step.ms);
        return true;
      case 'delay':
        this.#connectivity.setDistance(step);
        return true;
      case 'until':
        return this.#until(step);
      case 'receive':
        return this.#receive(step);
      case 'campaign':
        return this.#campaign(step);
      case 'pause':
        if (!world.host(step.node).up) return false;
        world.pause(step.node, step.ms);
        return true;
      case 'slow':
        return this.#slow(step);
      case 'drift':
        world.scheduler.schedule(world.host(step.node).drift(step.rate), step.ms);
        return true;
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
        if (node === undefined || !this.#operator.mayCrash) return false;
        node.stop$().subscribe({ complete: () => world.host(step.node).node === node && world.crash(step.node, 'kill') });
        return true;
      }
      case 'replace program':
        if (this.subject.programs === undefined || !this.#operator.mayCrash || !this.subject.programs.switchProgram(world, step.node))
          return false;
        world.crash(step.node, 'kill');
        world.restart(step.node);
        return true;
      case 'upgrade': {
        const client = world.host(step.node).up && (this.scene.of(world.host(step.node)) as Partial<LogClient>);
        if (!client || client.upgrade === undefined) return false;
        this.checker.isUpgraded = true;
        // The result is observed in the log, because promises do not settle while virtual time advances.
        client.upgrade({ deadline: 2000 }).catch(() => {});
        return true;
      }
      case 'serve':
        return serves(this.scene, this.#connectivity, this.#operator, step);
      case 'crash':
        if (!world.host(step.node).up || !this.#operator.mayCrash) return false;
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
      case 'roll back disk':
        return this.#operator.restoreDiskCopy(step);
      case 'restore':
        return this.#operator.restore(step.nodes, this.executedCommands.ops.length);
      case 'heal':
        this.#operator.restoreNewestDisks();
        this.#connectivity.connectAll();
        world.heal(CONDITIONS.network);
        // This is checked before any further command, because a change must complete without client traffic.
        this.#operator.checkChangesEnd();
        this.scene.checkRecovery();
        this.#operator.checkAllVote();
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

  #receive({ node, messages, within }: Of<'receive'>): boolean {
    const { scheduler } = this.#world;
    let left = messages;
    const count = ({ event, node: at, from }: TracedEvent): void => {
      if (event === 'deliver' && at === node && (from as { readonly node: string }).node !== node && --left === 0) scheduler.stop();
    };
    this.moments.during(count, () => this.#world.runFor(within));
    return left <= 0;
  }

  #call({ node, besides = [], what, times, apart, deadline, others = deadline, again = 0, pause }: Of<'call'>): boolean {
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
        const asked = clients.invokeOnce(id, invocation, { deadline: waits, retries: again, ...(pause !== undefined && { pause }) });
        if (again === 0) this.checker.noEarlyTimeout.recordCall(asked, waits);
      }
      if (apart > 0) this.#world.runFor(apart);
    }
    return true;
  }

  #slow({ node, ms }: Of<'slow'>): boolean {
    const world = this.#world;
    if (world.options.maxDrift !== undefined || world.now() < this.#noStallUntil) return false;
    this.#noStallUntil = world.now() + STALL_INTERVAL_MS;
    world.scheduler.schedule(world.host(node).drift(STALLED_RATE_PER_MILLE), ms);
    return true;
  }

  #campaign({ node, silence, isolated, late }: Of<'campaign'>): boolean {
    const world = this.#world;
    if (!world.host(node).up) return false;
    const others = this.nodes.filter((other) => other !== node);
    const slow = (): (() => void)[] =>
      world.options.maxDrift === undefined ? others.map((other) => world.host(other).drift(STALLED_RATE_PER_MILLE)) : [];
    let ends: readonly (() => void)[] = [];
    let stands = false;
    if (silence > 0) {
      this.#connectivity.link(true);
      const hasStood = this.#runAndDetectEvent(node, CAMPAIGN_EVENTS, () => world.runFor(silence));
      ends = slow();
      // Without a pre-vote, other nodes have campaigned too. The last candidate has the highest ballot, and keeps retrying.
      stands = hasStood && this.#runAndDetectEvent(node, CAMPAIGN_EVENTS, (isThere) => world.runUntil(isThere, MAX_CAMPAIGN_MS, 5));
      this.#connectivity.link();
    } else ends = slow();
    const stood = (): void => this.#onElected(node, isolated, late);
    if (late === 'promises' && stands) stood();
    else
      this.#runAndDetectEvent(
        node,
        late === 'promises' ? CAMPAIGN_EVENTS : LEADS,
        (isThere) => world.runUntil(isThere, MAX_CAMPAIGN_MS, 5),
        stood,
      );
    for (const end of ends) end();
    if (late === 'promises') world.runUntil(() => world.network.holding.some(([, to]) => to === node), PREPARE_RETRY_MS, 1);
    return true;
  }

  /** Runs `happen`, and returns true if the node traced one of these events meanwhile. `then` is called at the instant of the event. */
  #runAndDetectEvent(node: string, events: readonly string[], happen: (isThere: () => boolean) => void, then?: () => void): boolean {
    let isThere = false;
    const look = ({ event, node: at }: TracedEvent): void => {
      if (at !== node || !events.includes(event)) return;
      isThere = true;
      then?.();
    };
    this.moments.during(look, () => happen(() => isThere));
    return isThere;
  }

  #onElected(node: string, isolated: boolean, late: Of<'campaign'>['late']): void {
    if (late === 'promises') this.#connectivity.narrow({ from: ALL, to: node, frames: 0, beyond: 'held' });
    else if (late === 'words') this.#connectivity.narrow({ from: node, to: ALL, frames: 0, beyond: 'held' });
    else if (isolated) this.#connectivity.narrow({ from: node, to: ALL, frames: 0, beyond: 'lost' });
  }
}
