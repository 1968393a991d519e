import type { TracedEvent } from '../actor/tracer.js';
import { ConfigurationError } from '../errors.js';
import { refuseRenamedOption } from '../text/typo-detector.js';
import { between } from './delay-distributions.js';
import type { Fault } from './faults/fault.js';
import { LivenessHistory } from './liveness/liveness-history.js';
import { Nemesis, type PlannedFault, planFaults } from './nemesis.js';
import { OpenLoopLoad } from './open-loop-load.js';
import { checkOverload } from './overload.js';
import { SeededRandom } from './seeded-random.js';
import { SimulatedCluster } from './simulated-cluster.js';
import { HISTORY_DEFAULTS, type HistoryResult, type PartSimulationOptions, type Run } from './simulation-types.js';
import type { Flight } from './trace.js';

/** Time in ms for which the load continues after the faults end, so that recovery must happen under load. */
const LOAD_AFTER_FAULTS_MS = 2500;
const MIN_LIVENESS_MEMBERS = 3;

/**
 * Deterministic simulation: runs a cluster of real nodes through one history. `duration` ms of load and faults are followed by a fault-free
 * phase, in which all nodes must agree and respond within `recovery` ms. Invariants are checked throughout, and the seed determines
 * everything.
 *
 * `onEvent` is called with every event, down to single messages, and does not affect the history. If `onEvent` is given, `onFrame` is called
 * with every frame sent.
 */
export const simulate = <Client>(
  options: PartSimulationOptions<Client>,
  onEvent?: (event: TracedEvent) => void,
  onFrame?: (flight: Flight) => void,
): Run => {
  const { cluster, steps, runOf } = prepare(options, onEvent, onFrame);
  return runOf(
    cluster.play(() => {
      for (const ms of steps) cluster.world.runFor(ms);
    }),
  );
};

/**
 * Like `simulate`, for code that awaits promises, such as the `async` methods of durable actors. The seed still determines everything, as
 * long as those promises wait only for the simulated nodes and their schedulers.
 */
export const simulateAsync = async <Client>(
  options: PartSimulationOptions<Client>,
  onEvent?: (event: TracedEvent) => void,
  onFrame?: (flight: Flight) => void,
): Promise<Run> => {
  const { cluster, steps, runOf } = prepare(options, onEvent, onFrame);
  return runOf(
    await cluster.playAsync(async () => {
      for (const ms of steps) await cluster.world.runForAsync(ms);
    }),
  );
};

/** Sets up a history. Iterating over `steps` performs it, and yields each time in ms by which the caller must advance the world. */
const prepare = <Client>(...[options, onEvent, onFrame]: Parameters<typeof simulate<Client>>) => {
  const { seed, duration, recovery, faults = [], plan = drawnPlan(seed, duration, faults) } = { ...HISTORY_DEFAULTS, ...options };
  refuseRenamedOption('simulate', options, 'mostDrift', 'maxDrift');
  const overload = typeof options.overload === 'function' ? options.overload(new SeededRandom(seed).split('overload')) : options.overload;
  if (overload) checkOverload(overload);
  if (options.liveness) checkLivenessSetting(options);
  const cluster = new SimulatedCluster(options, onEvent, onFrame, overload);
  const { world, clients } = cluster;
  const liveness = options.liveness && new LivenessHistory(world, clients, cluster.layout, options.liveness);
  let nemesis: Nemesis | undefined;
  function* steps(): Generator<number> {
    const endOperation = options.operate?.(world, cluster.of);
    nemesis = new Nemesis(world, faults, plan);
    const load = overload && new OpenLoopLoad(world, clients, overload);
    if (liveness) yield* liveness.steps();
    else yield duration;
    nemesis.stop();
    endOperation?.();
    world.heal();
    if (load) yield* load.recoverySteps(recovery);
    else if (!liveness) yield LOAD_AFTER_FAULTS_MS;
    clients.stop();
  }
  const runOf = (result: HistoryResult): Run => ({
    ...result,
    plan,
    faults: nemesis?.counts ?? {},
    ...(liveness && { liveness: liveness.report }),
  });
  return { cluster, steps: steps(), runOf };
};

/** Throws `ConfigurationError` (`BAD_OPTION`) for options with which the bounds of a liveness history would not apply. */
const checkLivenessSetting = <Client>({ faults, plan, overload, network, topology }: PartSimulationOptions<Client>): void => {
  for (const [name, isSet] of Object.entries({ faults: faults?.length, plan: plan?.length, overload, network }))
    if (isSet) throw new ConfigurationError('BAD_OPTION', `liveness draws its own faults, network and load. Remove the option ${name}`);
  if (topology.nodes.length < MIN_LIVENESS_MEMBERS)
    throw new ConfigurationError(
      'BAD_OPTION',
      `liveness needs a cluster that tolerates a fault. Use ${MIN_LIVENESS_MEMBERS} or more members`,
    );
};

const drawnPlan = (seed: number, duration: number, faults: readonly Fault[]): readonly PlannedFault[] =>
  planFaults(new SeededRandom(seed).split('plan'), { faults, duration, pause: between(20, 1000), lasts: between(20, 2500) });
