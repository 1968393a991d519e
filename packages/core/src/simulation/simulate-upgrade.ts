import { ContainerModule } from 'inversify';
import { multiPaxos } from '../consensus/multi-paxos/protocol.js';
import { formatThrown } from '../replication/apply-errors.js';
import type { LogClient } from '../replication/client-types-and-errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import { group, type StateMachinePart } from '../wiring/group.js';
import { STATE_MACHINE } from '../wiring/injection-tokens.js';
import { colocated } from '../wiring/topology.js';
import { allFaults } from './faults/index.js';
import type { NodeParts } from './host.js';
import { SameAnswers } from './invariants/same-answers.js';
import { isDrafting } from './is-drafting.js';
import { RollingUpgradeOperator } from './rolling-upgrade-operator.js';
import { SeededRandom } from './seeded-random.js';
import { simulate } from './simulate.js';
import { rough } from './simulated-network.js';
import type { Subject, Verdict } from './simulation-types.js';

/** A state machine definition, as returned by `state`, `stateMachine` or `replicated`. */
export type Definition = ContainerModule | { readonly machine: object };

/** Options of `simulateUpgrade`. */
export interface UpgradeSimulationOptions {
  /**
   * Draws a random command for callers to send, in the form that `submit` takes, or as `['claim', argument]` for `replicated`. It must take
   * all its randomness from `random`.
   */
  command(random: SeededRandom): unknown;
  /** Creates the storage for one incarnation of a node. It must use the `disk` of that incarnation's parts. */
  readonly storage: Subject<unknown>['storage'];
  /** The number of histories to run. Default: 20. */
  readonly runs?: number;
  /** The first seed. Default: 1. */
  readonly seed?: number;
  /** Duration in ms of load and faults in each history. Default: 5,000. */
  readonly duration?: number;
}

/** The verdict and seed of the first history that did not pass, or of the last history if all passed. */
export type UpgradeSimulationResult = Verdict & { readonly seed: number };

/** Protocol options that make elections, snapshots and restarts happen within seconds. */
const FAST_PROTOCOL_OPTIONS = { election: { min: 150, max: 1500 }, snapshot: { slots: 40, bytes: 4096 }, tail: 10 };
const TOPOLOGY = colocated(['a', 'b', 'c']);

/**
 * Simulates a rolling upgrade: runs an old and a new program side by side in simulated clusters, under all faults. Nodes switch from one
 * program to the other and back, and finally all run the new one. One node restores its state from a snapshot before each slot. Stops at
 * the first history in which a replica diverges, a migration throws, or a node fails. To test a single definition, pass it twice.
 */
export const simulateUpgrade = async (
  old: Definition,
  upgraded: Definition,
  upgradeSimulationOptions: UpgradeSimulationOptions,
): Promise<UpgradeSimulationResult> => {
  const { seed: first = 1, runs = 20, duration = 5000 } = upgradeSimulationOptions;
  let upgradeSimulationResult: UpgradeSimulationResult = { verdict: 'undecided', why: 'there was no history', seed: first };
  for (let seed = first; seed < first + runs; seed++) {
    const { verdict } = simulate({
      ...subjectOf(old, upgraded, upgradeSimulationOptions, seed),
      seed,
      duration,
      faults: allFaults,
      network: rough,
    });
    upgradeSimulationResult = { ...verdict, seed };
    if (verdict.verdict !== 'passed') break;
    // Yield to the event loop, or V8 keeps the clusters of all histories in memory.
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
  return upgradeSimulationResult;
};

type Client = LogClient<unknown, unknown, unknown, unknown>;

const subjectOf = (
  old: Definition,
  upgraded: Definition,
  { command, storage }: UpgradeSimulationOptions,
  seed: number,
): Subject<Client> => {
  const programs = new RollingUpgradeOperator();
  const answers = new SameAnswers();
  return {
    topology: TOPOLOGY,
    group: (nodeParts) => {
      const isNew = programs.runsNewProgram(nodeParts);
      const program = `${nodeParts.id}, with the ${isNew ? 'new' : 'old'} program,`;
      return group(
        'rehearsal',
        multiPaxos(FAST_PROTOCOL_OPTIONS),
        machineOf(isNew ? upgraded : old),
        resultReporter(nodeParts, program, answers),
      );
    },
    storage,
    workload: {
      next: (random) => ({ op: 'submit', arg: command(random) }),
      ask: (client, { arg }, deadline) => client.submit$(arg, { deadline }),
      probe: (id) => ({ op: 'submit', arg: command(new SeededRandom(seed).split(id)) }),
    },
    invariants: [answers],
    operate: programs.operate,
  };
};

const machineOf = (definition: Definition): StateMachinePart<unknown, unknown, unknown, unknown> =>
  (definition instanceof ContainerModule && !('machine' in definition)
    ? definition
    : (definition as { readonly machine: object }).machine) as StateMachinePart<unknown, unknown, unknown, unknown>;

/**
 * The node whose state is restored from a snapshot before each slot, as if it had just restarted. Its results then expose any data that
 * snapshots lose, or that the program keeps outside the state.
 */
const ALWAYS_RESTORED_NODE = 'c';

/** Returns a container module that reports a state machine's results and migration errors to the `SameAnswers` invariant. */
const resultReporter = ({ id, scheduler }: NodeParts, program: string, answers: SameAnswers): ContainerModule =>
  new ContainerModule(({ onActivation }) =>
    onActivation(STATE_MACHINE, (_context, machine: StateMachine) => {
      const replica = answers.recorderForReplica(program, () => scheduler.alive);
      const apply = machine.apply.bind(machine);
      const restore = machine.restore.bind(machine);
      machine.restore = (chunks) => {
        replica.restored();
        restore(chunks);
      };
      let slot = -1;
      machine.apply = (command, at) => {
        if (isDrafting(machine)) return apply(command, at);
        if (id === ALWAYS_RESTORED_NODE && at.index !== slot) restore(Array.from(machine.snapshot(), (chunk) => chunk.slice()));
        slot = at.index;
        try {
          const answer = apply(command, at);
          replica.answered(at.index, command, JSON.stringify(answer) ?? 'nothing');
          return answer;
        } catch (error) {
          replica.answered(at.index, command, `an error: ${formatThrown(error)}`);
          throw error;
        }
      };
      const { versions } = machine;
      if (versions !== undefined) {
        const tryNewest = versions.tryNewest.bind(versions);
        versions.tryNewest = (at) => {
          try {
            tryNewest(at);
          } catch (error) {
            answers.report(`"migrate" throws at ${program.slice(0, -1)}: ${formatThrown(error)}`);
            throw error;
          }
        };
      }
      return machine;
    }),
  );
