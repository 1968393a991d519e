import { Subject } from 'rxjs';
import type { Transport } from '../../transport/transport.js';
import { runAndCleanUp } from '../assertions.js';
import { bytesOf, textOf } from '../test-bytes.js';
import type { TestRunner } from '../test-runner-interface.js';
import type { TransportNetwork, TransportSetting, TransportUnderTest } from '../transport-under-test.js';
import { DEFAULT_TIMEOUT_MS, Waiter } from '../waiter.js';
import { TransportEventRecorder } from './transport-event-recorder.js';

/** Fixture for one transport test: an isolated network and its transports, which are all stopped when the test ends. */
export class TransportFixture {
  readonly waiter: Waiter;
  readonly #changes$: Subject<void>;
  readonly #probes: TransportEventRecorder[] = [];
  #sent = 0;

  constructor(
    readonly network: TransportNetwork,
    timeoutMs: number,
  ) {
    this.#changes$ = new Subject();
    this.waiter = new Waiter(timeoutMs, this.#changes$);
  }

  /** Creates a transport for the node, as a newly started process would, with a `TransportEventRecorder` that records its events. Does not start it. */
  createProbe(node: string): TransportEventRecorder {
    return this.#probe(node, this.network.transport(node));
  }

  /** Creates a transport for the node as if it ran on a new machine, which knows no other node's address. Does not start it. */
  createUnconfiguredNode(node: string): TransportEventRecorder {
    if (this.network.newcomer === undefined) throw new Error('the subject declares `reaches`, but its network has no `newcomer`');
    return this.#probe(node, this.network.newcomer(node));
  }

  start(probe: TransportEventRecorder): Promise<unknown> {
    return this.waiter.result(`start of ${probe.node} completes once frames can be received, also while peers are absent`, () =>
      probe.transport.start(),
    );
  }

  /** Starts a transport whose start may fail, but must not hang. Resolves to the error, if there is one. */
  tryStart(probe: TransportEventRecorder, rule: string): Promise<unknown> {
    const outcome = this.waiter.outcome(rule, () => probe.transport.start()).then((failed) => failed?.error);
    // Prevents an unhandled rejection if the test fails before it awaits the outcome.
    outcome.catch(() => {});
    return outcome;
  }

  /** Creates and starts a transport for the node, as a newly started process would. Returns the `TransportEventRecorder` that records its events. */
  async startNode(node: string): Promise<TransportEventRecorder> {
    const probe = this.createProbe(node);
    await this.start(probe);
    return probe;
  }

  async startNodes<const Nodes extends readonly string[]>(...nodes: Nodes): Promise<{ [I in keyof Nodes]: TransportEventRecorder }> {
    const probes: TransportEventRecorder[] = [];
    for (const node of nodes) probes.push(await this.startNode(node));
    return probes as { [I in keyof Nodes]: TransportEventRecorder };
  }

  /** Starts the nodes a and b, and waits until frames arrive in both directions. */
  async startConnectedPair(): Promise<readonly [TransportEventRecorder, TransportEventRecorder]> {
    const [a, b] = await this.startNodes('a', 'b');
    await this.checkBothWays(a, b, 'frames arrive');
    return [a, b];
  }

  /** Like `startNode`, for a node on a new machine (`createUnconfiguredNode`). */
  async startUnconfiguredNode(node: string): Promise<TransportEventRecorder> {
    const probe = this.createUnconfiguredNode(node);
    await this.start(probe);
    return probe;
  }

  stop(probe: TransportEventRecorder): Promise<unknown> {
    probe.stopping = true;
    return this.waiter.result(`stop of ${probe.node} completes, and never waits for a peer`, () => probe.transport.stop());
  }

  /** Returns a payload string that is unique within this test. */
  uniqueText(from: TransportEventRecorder, to: string): string {
    return `${from.node} to ${to}, no. ${this.#sent++}`;
  }

  /** Checks that a frame sent by `from` eventually arrives at `to`. */
  async checkReaches(from: TransportEventRecorder, to: TransportEventRecorder, rule: string): Promise<void> {
    const text = this.uniqueText(from, to.node);
    await this.waiter.until(
      `${rule}: ${to.node} receives a frame from ${from.node}`,
      () => to.hasReceived(text),
      () => from.transport.send(to.node, bytesOf(text)),
      () => `${to.node} received ${to.received.length} frames, the last ${JSON.stringify(to.received.slice(-3).map(previewOf))}`,
    );
  }

  /** Checks that frames arrive in both directions between `a` and `b`. */
  async checkBothWays(a: TransportEventRecorder, b: TransportEventRecorder, rule: string): Promise<void> {
    await this.checkReaches(a, b, rule);
    await this.checkReaches(b, a, rule);
  }

  #probe(node: string, transport: Transport): TransportEventRecorder {
    const probe = new TransportEventRecorder(node, transport, () => this.#changes$.next());
    this.#probes.push(probe);
    return probe;
  }

  async end(): Promise<void> {
    const stops = await Promise.allSettled(this.#probes.filter(({ stopping }) => !stopping).map((probe) => this.stop(probe)));
    // A server that outlived a failed stop would keep the test process alive.
    await this.network.close();
    for (const stop of stops) if (stop.status === 'rejected') throw stop.reason;
  }
}

const previewOf = (frame: Uint8Array): string => textOf(frame.subarray(0, 40));

export class TransportCases {
  constructor(
    private readonly runner: TestRunner,
    readonly subject: TransportUnderTest,
  ) {}

  get timeoutMs(): number {
    return this.subject.timeout ?? DEFAULT_TIMEOUT_MS;
  }

  /** Registers a test that runs on its own network. */
  addTest(name: string, setting: Partial<TransportSetting>, body: (transportFixture: TransportFixture) => Promise<void>): void {
    const { nodes = ['a', 'b', 'c'], clients = [], cluster = 'conformance' } = setting;
    this.runner.it(
      name,
      async () => {
        const fixture = new TransportFixture(await this.subject.create({ cluster, nodes, clients }), this.timeoutMs);
        await runAndCleanUp(fixture, body);
      },
      // The test timeout allows for several waits in sequence. The first wait that times out fails the test.
      10 * this.timeoutMs,
    );
  }
}
