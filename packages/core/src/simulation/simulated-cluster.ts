import type { TracedEvent } from '../actor/tracer.js';
import { type CompositePart, isComposite } from '../api/composite-part.js';
import type { Node } from '../api/node.js';
import type { Invariant, Operation } from '../consensus/simulation-observer-types.js';
import { ConfigurationError } from '../errors.js';
import { createNode } from '../node/create-node.js';
import { Replicated } from '../replicated/replicated.js';
import type { Group } from '../wiring/group.js';
import { type GroupLike, groupOf } from '../wiring/group-like.js';
import { Clients } from './clients.js';
import { between } from './delay-distributions.js';
import type { Host, NodeParts } from './host.js';
import { describeDifferences, describeProgress } from './invariants/progress-diagnosis.js';
import { checkLinearizability } from './linearizability/check.js';
import type { Model } from './linearizability/model.js';
import { CALL_TIMEOUT_MS } from './open-loop-load.js';
import { historyOf } from './operations-to-history.js';
import { callerNodesOf, type Overload } from './overload.js';
import { PlatformTimerError } from './real-timer-detector.js';
import { RoleLayout } from './role-layout.js';
import { quickDisk } from './simulated-disk.js';
import { calm } from './simulated-network.js';
import { observeMessages, simulated, withCosts, withSimulatedOverload, withStateChecker } from './simulated-node-modules.js';
import { simulatedThreads } from './simulated-threads.js';
import { HISTORY_DEFAULTS, type History, type HistoryResult, type PartSimulationOptions, type Verdict } from './simulation-types.js';
import type { Flight } from './trace.js';
import { HistoryTooLong, InvariantViolation, World } from './world.js';

/** Max number of events per node, client and second before a history is abandoned. This is about fifty times the normal rate. */
const MAX_EVENTS_PER_SECOND = 10_000;

/**
 * After the faults end, each node must complete a test write. The write is sent (again) while its outcome is one of these; `undefined`
 * means that it has not been sent yet.
 */
const REPROBED_OUTCOMES: readonly (Operation['outcome'] | undefined)[] = [undefined, 'unknown', 'refused'];

const RECOVERY_POLL_MS = 10;

/** The client nodes that are added if no other node accepts requests. */
const DEFAULT_CLIENT_NODES = ['outside-1', 'outside-2'];

/** A fresh simulated cluster: its world, with the clients and observers of the subject under test. */
export class SimulatedCluster<Client> {
  readonly world: World;
  readonly clients: Clients<Client>;
  readonly #coverage: Record<string, number> = {};
  readonly #clientsByNode = new WeakMap<Node, () => Client>();
  readonly layout: RoleLayout;
  /** The machines that faults hit and clients use. The world and the clients share this list. */
  readonly #nodes: string[];

  /** `onEvent` is called with every event, down to single messages. If `onEvent` is given, `onFrame` is called with every frame sent. */
  constructor(
    private readonly options: PartSimulationOptions<Client>,
    onEvent?: (event: TracedEvent) => void,
    onFrame?: (flight: Flight) => void,
    private readonly overload?: Overload,
  ) {
    const { seed, topology, newcomers = [], newcomersCome = false, clientNodes = [] } = options;
    const { network = calm, disk = quickDisk, broker = false } = options;
    const { clients, think = between(0, 50), workload, duration, recovery } = { ...HISTORY_DEFAULTS, ...options };
    const observing = [...options.invariants, ...this.#coverageCounters()];
    const nodes = [...topology.nodes, ...(newcomersCome ? [] : newcomers), ...clientNodes, ...(overload ? callerNodesOf(overload) : [])];
    this.#nodes = nodes;
    this.layout = new RoleLayout(topology, newcomers);
    const { mayLose = (lost) => this.layout.survivesLossOf(lost), mayFail, maxDrift, restart } = options;
    this.world = new World({
      ...{ seed, nodes, cluster: topology, network, disk, invariants: observing, broker, mayLose },
      create: (nodeParts) => this.#create(nodeParts, observing),
      mostEvents: MAX_EVENTS_PER_SECOND * (nodes.length + clients) * ((duration + recovery) / 1000),
      ...(mayFail && { mayFail }),
      ...(restart && { restart }),
      ...(maxDrift !== undefined && { maxDrift }),
    });
    this.world.network.bandwidthOf = overload?.bandwidthOf;
    this.world.trace.sink = onEvent;
    this.world.trace.flights = onFrame;
    const acceptsRequests = (node: string): boolean => this.layout.acceptsRequests(node);
    const load = overload || options.liveness ? { clients: 0, deadline: CALL_TIMEOUT_MS } : { clients };
    this.clients = new Clients(this.world, { ...load, workload, nodes, acceptsRequests, of: this.of, think });
  }

  /** Returns the simulated group's client API, `node.of(part)`, on the node that currently runs on the given machine. */
  readonly of = ({ node }: Pick<Host, 'node'>): Client => this.#clientsByNode.get(node as Node)?.() as Client;

  /**
   * Boots the nodes and calls `scenario`, which drives the simulation. Then checks that all nodes converge and respond, and returns the
   * verdict on the run.
   */
  play(scenario: () => void): HistoryResult {
    try {
      this.#boot();
      scenario();
      this.checkRecovery();
      return this.#resultOf(this.#conclude());
    } catch (error) {
      return this.#resultOf(verdictFor(error, this.world));
    }
  }

  /** Like `play`, for nodes whose code awaits promises. `scenario` must advance time with `world.runForAsync`. */
  async playAsync(scenario: () => Promise<void>): Promise<HistoryResult> {
    try {
      this.#boot();
      await scenario();
      for (const ms of this.#recoverySteps()) await this.world.runForAsync(ms);
      return this.#resultOf(this.#conclude());
    } catch (error) {
      return this.#resultOf(verdictFor(error, this.world));
    }
  }

  #boot(): void {
    this.world.boot();
    this.#ensureEntryNodes();
  }

  #conclude(): Verdict {
    const { world, clients, options } = this;
    world.conclude();
    return options.model ? linearizabilityVerdict(clients.operations, options.model, options) : { verdict: 'passed' };
  }

  #resultOf(verdict: Verdict): HistoryResult {
    const { world, clients, options } = this;
    return {
      seed: options.seed,
      verdict,
      hash: world.trace.hash,
      time: world.now(),
      delivered: [...world.hosts.values()].reduce((sum, { handled }) => sum + handled, 0),
      frames: world.network.counts.delivered,
      events: world.trace.events,
      operations: clients.operations,
      refusals: world.failures,
      coverage: this.#coverage,
    };
  }

  /**
   * Checks EventualProgress: once the faults are over, every member that accepts requests must answer a test write, and all must agree,
   * within the `recovery` time. If no member accepts requests, the client nodes must answer. A test write with an unknown or refused
   * outcome is repeated, and a node that a disk fault has just stopped gets its write once it has restarted.
   */
  checkRecovery(): void {
    for (const ms of this.#recoverySteps()) this.world.runFor(ms);
  }

  /** Performs `checkRecovery`, and yields each time in ms by which the caller must advance the world. */
  *#recoverySteps(): Generator<number> {
    const { world, clients } = this;
    const { topology, newcomers = [], recovery } = { ...HISTORY_DEFAULTS, ...this.options };
    const nodes = [...topology.nodes, ...newcomers.filter((id) => world.hosts.has(id))];
    const accepting = (among: readonly string[]): readonly string[] => among.filter((node) => this.layout.acceptsRequests(node));
    const probed = accepting(nodes).length > 0 ? accepting(nodes) : accepting(this.#nodes);
    const probes = new Map<string, string>();
    const answers = (): readonly Operation[] => clients.operations.filter(({ node, id }) => probes.get(node) === id);
    for (const end = world.now() + recovery; ; yield RECOVERY_POLL_MS) {
      const outcomes = new Map(answers().map(({ node, outcome }) => [node, outcome]));
      const toProbe = probed.filter((node) => REPROBED_OUTCOMES.includes(outcomes.get(node)));
      for (const node of toProbe) if (world.host(node).up) probes.set(node, clients.invokeOnce(node));
      if (toProbe.length === 0 && clients.pending === 0 && world.agrees(nodes)) return;
      if (world.now() >= end) break;
    }
    const progress = describeProgress(world.hosts.values());
    const probeLines = answers().map(
      ({ node, outcome, reason }) => `${node} answered: ${outcome}${reason === undefined ? '' : `, ${reason}`}`,
    );
    const lines = [
      `no service within ${recovery} ms after the faults`,
      ...probeLines,
      ...progress,
      ...describeDifferences(world.hosts.values()),
    ];
    world.report('EventualProgress', lines.join('\n  '));
    yield 0;
  }

  /** Adds client nodes if no node accepts requests, because the history would otherwise have no operations and prove nothing. */
  #ensureEntryNodes(): void {
    if (this.#nodes.some((node) => this.layout.acceptsRequests(node))) return;
    if (!DEFAULT_CLIENT_NODES.every((node) => this.layout.acceptsRequests(node)))
      throw new ConfigurationError('BAD_TOPOLOGY', 'no simulated node can accept requests; give a node the entry role of the protocol');
    for (const node of DEFAULT_CLIENT_NODES) {
      this.#nodes.push(node);
      this.world.add(node);
      this.world.restart(node);
    }
  }

  #coverageCounters(): readonly Invariant[] {
    return (this.options.coverage ?? []).map(({ watch, ...kind }) => {
      const { name } = kind;
      this.#coverage[name] = 0;
      const seen = (): void => {
        this.#coverage[name] = (this.#coverage[name] as number) + 1;
      };
      return { ...kind, watch: () => watch(seen) };
    });
  }

  #instrument(nodeParts: NodeParts, group: Group<Client>): Group<Client> {
    const observed = withSimulatedOverload(nodeParts, withStateChecker(nodeParts, this.layout.observeGroup(group)));
    return this.overload ? withCosts(nodeParts, observed, this.overload) : observed;
  }

  #create(nodeParts: NodeParts, observing: readonly Invariant[]): Node {
    const { topology, group: partOf, storage, newcomers = [], faults = [], besides, threads = 0 } = this.options;
    const part = partOf(nodeParts);
    const group = 'actorDefinition' in part ? part : this.#instrument(nodeParts, groupIn(part));
    const instrumentation = [...observeMessages(nodeParts, observing), ...faults.flatMap(({ parts }) => parts?.(nodeParts) ?? [])];
    const { wiped } = this.world;
    const node = createNode(
      // If the membership can change, a machine that lost its disk must join as a new member, even if the initial topology names it.
      {
        self: nodeParts.id,
        cluster: topology,
        joins: newcomers.length > 0 && (newcomers.includes(nodeParts.id) || wiped.has(nodeParts.id)),
      },
      simulated(nodeParts),
      storage(nodeParts),
      ...instrumentation,
      group,
      ...(isComposite(part) ? [part.companions] : []),
      ...(besides?.(nodeParts) ?? []),
      ...(threads === 0 ? [] : [simulatedThreads(threads, group, ...instrumentation)]),
    );
    let valueClient: Client | undefined;
    this.#clientsByNode.set(node, () => {
      const client = node.of(isComposite(part) ? (part as CompositePart<Client>) : (group as Group<Client>));
      return part instanceof Replicated ? (valueClient ??= (part as Replicated<Client>).clientOf(client as never)) : client;
    });
    return node;
  }
}

const groupIn = <Client>(part: GroupLike<Client> | Replicated<Client> | CompositePart<Client>): Group<Client> =>
  'innerGroup' in part ? (part.innerGroup as Group<Client>) : groupOf(part as GroupLike<Client>);

/** Returns the verdict on a history that ended with `error`. Rethrows an error of the simulator itself. */
const verdictFor = (error: unknown, world: World): Verdict => {
  if (error instanceof HistoryTooLong || error instanceof PlatformTimerError) return { verdict: 'undecided', why: error.message };
  if (!(error instanceof InvariantViolation)) throw error;
  return { verdict: 'violated', invariant: error.code, what: error.message, at: world.now() };
};

/** Checks that the history is linearizable (Herlihy and Wing, 1990). */
const linearizabilityVerdict = (operations: readonly Operation[], model: Model<unknown>, { seed, linearizability }: History): Verdict => {
  const found = checkLinearizability(historyOf(operations), model, linearizability);
  if (found.outcome === 'linearizable') return { verdict: 'passed' };
  const what = `Linearizable: ${found.explanation} (seed ${seed})`;
  return found.outcome === 'undecided'
    ? { verdict: 'undecided', why: what, invariant: 'Linearizable' }
    : { verdict: 'violated', invariant: 'Linearizable', what, at: operations.at(-1)?.answeredAt ?? 0 };
};
