import type { Invariant, Subject } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import type { SimulatedCluster } from '../../../../packages/core/dist/simulation/simulated-cluster.js';
import { endsWithItsNode } from './ends-with-its-node.js';
import { formatAsAsked } from './format-as-asked.js';
import { LateHosts } from './late-hosts.js';
import { LogTimeSteady } from './log-time-steady.js';
import { MessageStormChecker } from './message-storm-checker.js';
import { NoEarlyTimeout } from './no-early-timeout.js';
import { isOneList, sequentialRead } from './read-invariants.js';
import type { Step } from './step.js';
import { WriteAhead } from './write-ahead.js';

/** The invariants that sample the nodes periodically, which costs more than it finds in a walk. */
const SAMPLED = ['BoundedQueues', 'BoundedLog'];

/** The invariants of one walk: the subject's, plus the ones that are specific to walks. */
export class InvariantChecker {
  readonly noEarlyTimeout = new NoEarlyTimeout();
  readonly invariants: readonly Invariant[];
  /** True once an upgrade of the log format has been requested. */
  isUpgraded = false;
  readonly #lateHosts: LateHosts;
  readonly #logTime: LogTimeSteady;
  readonly #messageStorms: MessageStormChecker;
  readonly #writeAhead = new WriteAhead();

  /** `scene` is called only after the cluster has been created. */
  constructor(
    subject: Subject<unknown>,
    private readonly scene: () => SimulatedCluster<unknown>,
  ) {
    const now = (): number => scene().world.now();
    const isHeld = (node: string): boolean => scene().world.network.holding.some(([from]) => from === node);
    this.#logTime = new LogTimeSteady(now, () => subject.topology.nodes.map((id) => scene().world.host(id).clocks.day));
    this.#messageStorms = new MessageStormChecker(() => ({ made: scene().clients.operations.length, open: scene().clients.pending }));
    this.#lateHosts = new LateHosts(now, (node) => subject.topology.plays(node, 'proposer'));
    this.invariants = [
      this.#lateHosts.invariant,
      ...subject.invariants.filter(({ name }) => !SAMPLED.includes(name)),
      // During a membership change, calls at leaving nodes end immediately.
      ...(subject.newcomers === undefined ? [this.noEarlyTimeout.invariant] : []),
      ...(subject.ownTimes ? [] : [this.#logTime.invariant]),
      ...(isOneList(subject) ? [sequentialRead] : []),
      ...(subject.workload.settledBy === 'read after its node' ? [endsWithItsNode(now, isHeld)] : []),
      formatAsAsked(() => this.isUpgraded),
    ];
  }

  observe(event: TracedEvent): void {
    const report = (rule: string, what: string | undefined): void => {
      if (what !== undefined) this.scene().world.report(rule, what);
    };
    report('Restless', this.#messageStorms.observe(event));
    report('LogTimeSteady', this.#logTime.observe(event));
    report('WriteAhead', this.#writeAhead.observe(event));
  }

  /** Called before each step. Some steps invalidate the nodes' knowledge of the time. */
  beforeStep(step: Step): void {
    if (step.do === 'clock') this.#logTime.recordClockFault(step.nodes);
    else if (step.do === 'lose disk' || step.do === 'roll back disk') this.#logTime.recordClockFault([step.node]);
    else if (step.do === 'slow') this.#lateHosts.recordSlowdown(step.node, step.ms);
  }
}
