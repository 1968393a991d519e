import type { Invariant, SimulatedCluster, Subject } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { endsWithItsNode } from './ends-with-its-node.js';
import { formatAsAsked } from './format-as-asked.js';
import { LateHosts } from './late-hosts.js';
import { LogTimeSteady } from './log-time-steady.js';
import { Restless } from './message-storm.js';
import { ToldInTime } from './no-early-timeout.js';
import { isOneList, sequentialRead } from './read-invariants.js';
import type { Step } from './step.js';
import { WriteAhead } from './write-ahead.js';

/** What is looked at from time to time, which costs more than it finds in a few large steps. */
const SAMPLED = ['BoundedQueues', 'BoundedLog'];

/** All rules that a walk is held to: those of its subject, and those that few large steps can break. For one walk. */
export class Judge {
  readonly toldInTime = new ToldInTime();
  readonly invariants: readonly Invariant[];
  /** Whether anybody has asked for another format of the log. */
  isUpgraded = false;
  readonly #lateHosts: LateHosts;
  readonly #logTime: LogTimeSteady;
  readonly #restless: Restless;
  readonly #writeAhead = new WriteAhead();

  /** `scene`: there is one once events happen. */
  constructor(
    subject: Subject<unknown>,
    private readonly scene: () => SimulatedCluster<unknown>,
  ) {
    const now = (): number => scene().world.now();
    const isHeld = (node: string): boolean => scene().world.network.holding.some(([from]) => from === node);
    this.#logTime = new LogTimeSteady(now, () => subject.topology.nodes.map((id) => scene().world.host(id).clocks.day));
    this.#restless = new Restless(() => ({ made: scene().clients.operations.length, open: scene().clients.pending }));
    this.#lateHosts = new LateHosts(now, (node) => subject.topology.plays(node, 'proposer'));
    this.invariants = [
      this.#lateHosts.invariant,
      ...subject.invariants.filter(({ name }) => !SAMPLED.includes(name)),
      // Where members change, calls on those that leave end at once.
      ...(subject.newcomers === undefined ? [this.toldInTime.invariant] : []),
      ...(subject.ownTimes ? [] : [this.#logTime.invariant]),
      ...(isOneList(subject) ? [sequentialRead] : []),
      ...(subject.workload.settledBy === 'read after its node' ? [endsWithItsNode(now, isHeld)] : []),
      formatAsAsked(() => this.isUpgraded),
    ];
  }

  heard(event: TracedEvent): void {
    const report = (rule: string, what: string | undefined): void => {
      if (what !== undefined) this.scene().world.report(rule, what);
    };
    report('Restless', this.#restless.heard(event));
    report('LogTimeSteady', this.#logTime.heard(event));
    report('WriteAhead', this.#writeAhead.heard(event));
  }

  /** This step comes next. Some leave nodes without the time. */
  comes(step: Step): void {
    if (step.do === 'clock') this.#logTime.misled(step.nodes);
    else if (step.do === 'lose disk' || step.do === 'put back') this.#logTime.misled([step.node]);
    else if (step.do === 'slow') this.#lateHosts.slowed(step.node, step.ms);
  }
}
