import { type BuiltInEvent, createNode, type Node } from '@synod/core';
import { between, InvariantViolation, observeMessages, type ProtocolAdapter, type Staged } from '@synod/core/internal/simulation';
import { calm, type Invariant, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { RULE_REMOVERS } from '../rule-challenges/rule-removers.js';
import { HeldMessages, type HeldMessageView } from './held-messages.js';
import { LinkFaults } from './link-faults.js';
import { MembershipActions } from './membership-actions.js';
import { type Act, nodesOf, type Scenario } from './scenario.js';
import { clusterOf } from './scenario-topology.js';
import { ruleOf } from './selectable-quorums.js';
import { type DisplayUpdates, TraceReader } from './trace-reader.js';

/** What has happened in a simulation since its previous update to the page: node states, messages, transcript lines and violations. */
export interface Update extends DisplayUpdates {
  /** Simulated time in ms since the simulation run started. */
  readonly now: number;
  /** The message of an invariant violation, which ends the simulation run. */
  readonly violation?: string;
  /** Each version of the list of messages that wait for the user to deliver them, with its time. Set only if the user delivers messages. */
  readonly waiting?: readonly { readonly at: number; readonly view: readonly HeldMessageView[] }[];
  /** The steps in which nodes violated the Paxos specification. They occur only if the user has removed a rule of Paxos. */
  readonly offences?: readonly RuleViolation[];
}

/** Network latency in ms. It is long compared to the nodes' work, as between distant sites, so that messages are visible in flight. */
const NETWORK_DELAY = between(18, 26);

/** Log segment size in bytes. It is small because simulation runs are short and files are copied in memory. */
const SEGMENT_BYTES = 65_536;

/** A step that a node took although Paxos forbids it, which is possible when the user has removed a rule. */
export interface RuleViolation {
  readonly at: number;
  readonly invariant: string;
  readonly what: string;
}

/**
 * The only invariant whose violation ends the simulation even if the user has removed a rule of Paxos. It fails when two values are chosen.
 */
const FATAL_INVARIANT = 'Agreement';

/** Runs one simulation: executes the real nodes in virtual time, and applies the user's actions. */
export class ScenarioRunner {
  readonly #world: World;
  readonly #links: LinkFaults;
  readonly #staged: Staged;
  readonly #reader: TraceReader;
  readonly #membershipActions: MembershipActions;
  readonly #held: HeldMessages | undefined;
  #ruleViolations: RuleViolation[] = [];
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
    const invariants = without === undefined ? all : all.map((one) => (one.name === FATAL_INVARIANT ? one : this.#nonFatal(one)));
    this.#world = new World({
      seed: scene.seed,
      nodes,
      cluster,
      network: { ...calm, delay: NETWORK_DELAY },
      invariants,
      create: (parts) => {
        const storage = logStorage({ disk: parts.disk, segmentBytes: SEGMENT_BYTES });
        const missing = without === undefined ? [] : (RULE_REMOVERS[without]?.(parts, cluster.playing('acceptor')) ?? []);
        const identity = { self: parts.id, cluster, joins: this.#membershipActions.mustJoin(parts.id) };
        return this.#watchStepDown(
          createNode(identity, simulated(parts), storage, ...missing, ...observeMessages(parts, invariants), staged.group),
        );
      },
    });
    this.#membershipActions = new MembershipActions(this.#world, this.#reader, nodes);
    this.#world.trace.sink = this.#reader.tell;
    this.#world.trace.flights = this.#reader.depart;
    this.#links = new LinkFaults(this.#world.network);
    if (scene.byHand) this.#held = this.#holdMessages(nodes);
    this.#world.boot();
    for (const act of scene.acts) {
      this.#runTo(act.at);
      this.#applyAction(act);
    }
  }

  get now(): number {
    return this.#world.now();
  }

  /**
   * Runs the simulation up to the simulated time `until`, and returns what has happened since the previous call, for the page to display.
   */
  run(until: number): Update {
    this.#runTo(until);
    const offences = this.#ruleViolations;
    this.#ruleViolations = [];
    return {
      now: this.now,
      ...this.#reader.takeUpdates(this.now),
      ...(this.#violation !== undefined && { violation: this.#reader.toReadableText(this.#violation) }),
      ...(this.#held && { waiting: this.#held.takeUpdates() }),
      ...(offences.length > 0 && { offences }),
    };
  }

  /**
   * Applies a user action, such as a proposal or a crash, at the current simulated time. Does nothing after an invariant violation has
   * ended the run.
   */
  act(act: Act): void {
    if (this.#violation === undefined) this.#applyAction(act);
  }

  /**
   * Wraps an invariant so that its violations are recorded without ending the simulation. When the user removes a rule of Paxos, the
   * invariants that depend on that rule are expected to fail.
   */
  #nonFatal(invariant: Invariant): Invariant {
    const note = (what: string): void =>
      void this.#ruleViolations.push({ at: this.now, invariant: invariant.name, what: this.#reader.toReadableText(what) });
    return { ...invariant, watch: (_, clocksOf) => invariant.watch(note, clocksOf) };
  }

  #holdMessages(nodes: readonly string[]): HeldMessages {
    const held = new HeldMessages(this.#world.network, nodes, (event) => this.#reader.describeMessage(event));
    this.#world.trace.holds = () => held.refresh(this.now);
    return held;
  }

  #watchStepDown(node: Node): Node {
    node.events$.subscribe((event) => {
      if ((event as BuiltInEvent).event === 'stepped down') this.#reader.updateView({ at: this.now, node: node.id, event: 'steps down' });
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

  #applyAction(act: Act): void {
    const world = this.#world;
    switch (act.do) {
      case 'propose':
        return this.#propose(act.node, act.text);
      case 'kill':
        return world.crash(act.node);
      case 'start':
        this.#held?.clearDelivered(act.node);
        return world.restart(act.node);
      case 'wipe':
        return world.wipe(act.node);
      case 'pause':
        return world.pause(act.node, act.ms);
      case 'add':
      case 'remove':
      case 'replace':
        return this.#membershipActions.apply(act);
      case 'deliver':
        return this.#held?.deliver(this.now, act);
      default:
        return this.#links.apply(act);
    }
  }

  #propose(node: string, text: string): void {
    const host = this.#world.host(node);
    const called = this.stage.called?.(text);
    if (called !== undefined) this.#reader.registerValue(called, text);
    const log = (what: string): void => this.#reader.addLine(this.now, `client at ${node}: ${what}`);
    if (host.node === undefined) return log('the node is down');
    log(`wants ${text}`);
    try {
      this.#staged.propose(host.node, text).subscribe({ next: log, error: ({ message }: Error) => log(message) });
    } catch (error) {
      log((error as Error).message);
    }
  }
}
