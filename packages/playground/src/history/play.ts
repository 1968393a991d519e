import { createNode, type Node } from '@synod/core';
import {
  between,
  calm,
  type Invariant,
  InvariantViolation,
  observeMessages,
  type ProtocolAdapter,
  type Staged,
  simulated,
  World,
} from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { RULE_REMOVERS } from '../rule-challenges/roles.js';
import { clusterOf } from './cluster.js';
import { HeldMessages, type WaitingView } from './held-messages.js';
import { LinkFaults } from './link-faults.js';
import { MembershipActions } from './membership-actions.js';
import { ruleOf } from './quorums.js';
import { type Act, nodesOf, type Scenario } from './scenario.js';
import { type DisplayUpdates, TraceReader } from './trace-reader.js';

/** The changes in a simulation since the previous update. */
export interface Update extends DisplayUpdates {
  /** Simulated time in ms since the history started. */
  readonly now: number;
  /** The message of an invariant violation, which ends the history. */
  readonly violation?: string;
  /** If messages are delivered by hand: each change of the list of held messages, with its time. */
  readonly waiting?: readonly { readonly at: number; readonly view: readonly WaitingView[] }[];
  /** If a rule was removed: the steps that the nodes took in violation of the specification. */
  readonly offences?: readonly Offence[];
}

/** Network latency in ms. It is long compared to the nodes' work, as between distant sites, so that messages are visible in flight. */
const NETWORK_DELAY = between(18, 26);

/** Log segment size in bytes. It is small because histories are short and files are copied in memory. */
const SEGMENT_BYTES = 65_536;

/** A step that the protocol forbids. */
export interface Offence {
  readonly at: number;
  /** The name of the invariant that detected the step. */
  readonly invariant: string;
  readonly what: string;
}

/** The only invariant that ends a history even if a rule was removed. It fails when two values are chosen. */
const FATAL_INVARIANT = 'Agreement';

/** Simulates one history: runs the real nodes in virtual time, and applies the user's actions. */
export class Play {
  readonly #world: World;
  readonly #links: LinkFaults;
  readonly #staged: Staged;
  readonly #reader: TraceReader;
  readonly #membershipActions: MembershipActions;
  readonly #held: HeldMessages | undefined;
  #offences: Offence[] = [];
  #violation: string | undefined;

  constructor(
    readonly scene: Scenario,
    private readonly stage: ProtocolAdapter,
  ) {
    const nodes = nodesOf(scene.nodes);
    const cluster = clusterOf(scene);
    const rule = ruleOf(scene);
    const staged = stage.stage(rule);
    this.#staged = staged;
    this.#reader = new TraceReader(nodes, stage);
    const { without } = scene;
    const all = stage.invariants(cluster, rule);
    const invariants = without === undefined ? all : all.map((one) => (one.name === FATAL_INVARIANT ? one : this.#noted(one)));
    this.#world = new World({
      seed: scene.seed,
      nodes,
      cluster,
      network: { ...calm, delay: NETWORK_DELAY },
      invariants,
      create: (parts) => {
        const storage = logStorage({ disk: parts.disk, segmentBytes: SEGMENT_BYTES });
        const missing = without === undefined ? [] : (RULE_REMOVERS[without]?.(parts, cluster.playing('acceptor')) ?? []);
        const identity = { self: parts.id, cluster, joins: this.#membershipActions.joins(parts.id) };
        return this.#watched(
          createNode(identity, simulated(parts), storage, ...missing, ...observeMessages(parts, invariants), staged.group),
        );
      },
    });
    this.#membershipActions = new MembershipActions(this.#world, this.#reader, nodes);
    this.#world.trace.sink = this.#reader.tell;
    this.#world.trace.flights = this.#reader.depart;
    this.#links = new LinkFaults(this.#world.network);
    if (scene.byHand) this.#held = this.#hold(nodes);
    this.#world.boot();
    for (const act of scene.acts) {
      this.#runTo(act.at);
      this.#do(act);
    }
  }

  get now(): number {
    return this.#world.now();
  }

  /** Advances virtual time to `until`, and returns the changes. */
  run(until: number): Update {
    this.#runTo(until);
    const offences = this.#offences;
    this.#offences = [];
    return {
      now: this.now,
      ...this.#reader.take(this.now),
      ...(this.#violation !== undefined && { violation: this.#reader.readable(this.#violation) }),
      ...(this.#held && { waiting: this.#held.take() }),
      ...(offences.length > 0 && { offences }),
    };
  }

  /** Applies a user action at the current time. */
  act(act: Act): void {
    if (this.#violation === undefined) this.#do(act);
  }

  /**
   * Wraps an invariant so that violations are recorded without ending the history. With a rule removed, the invariants that depend on it
   * are expected to fail.
   */
  #noted(invariant: Invariant): Invariant {
    const note = (what: string): void =>
      void this.#offences.push({ at: this.now, invariant: invariant.name, what: this.#reader.readable(what) });
    return { ...invariant, watch: (_, clocksOf) => invariant.watch(note, clocksOf) };
  }

  #hold(nodes: readonly string[]): HeldMessages {
    const held = new HeldMessages(this.#world.network, nodes, (event) => this.#reader.tellMessage(event));
    this.#world.trace.holds = () => held.look(this.now);
    return held;
  }

  #watched(node: Node): Node {
    node.events$.subscribe(({ event }) => {
      if (event === 'stepped down') this.#reader.see({ at: this.now, node: node.id, event: 'steps down' });
    });
    return node;
  }

  #runTo(until: number): void {
    if (this.#violation !== undefined || until <= this.now) return;
    try {
      this.#world.runFor(until - this.now);
    } catch (error) {
      if (!(error instanceof InvariantViolation)) throw error;
      this.#violation = error.message;
    }
  }

  #do(act: Act): void {
    const world = this.#world;
    switch (act.do) {
      case 'propose':
        return this.#propose(act.node, act.text);
      case 'kill':
        return world.crash(act.node);
      case 'start':
        this.#held?.forget(act.node);
        return world.restart(act.node);
      case 'wipe':
        return world.wipe(act.node);
      case 'pause':
        return world.pause(act.node, act.ms);
      case 'add':
      case 'remove':
      case 'replace':
        return this.#membershipActions.do(act);
      case 'deliver':
        return this.#held?.deliver(this.now, act);
      default:
        return this.#links.do(act);
    }
  }

  #propose(node: string, text: string): void {
    const host = this.#world.host(node);
    const called = this.stage.called?.(text);
    if (called !== undefined) this.#reader.name(called, text);
    const say = (what: string): void => this.#reader.say(this.now, `client at ${node}: ${what}`);
    if (host.node === undefined) return say('the node is down');
    say(`wants ${text}`);
    try {
      this.#staged.propose(host.node, text).subscribe({ next: say, error: ({ message }: Error) => say(message) });
    } catch (error) {
      say((error as Error).message);
    }
  }
}
