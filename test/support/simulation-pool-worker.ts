import { ForksPoolWorker, type PoolRunnerInitializer } from 'vitest/node';
import { simulationNode } from './simulation-node.js';

const POOL_NAME = 'simulation';

/** A Vitest worker process that runs on `simulationNode()`. */
class SimulationPoolWorker extends ForksPoolWorker {
  override readonly name = POOL_NAME;
  /** Resolved before `start`, whose timeout would include a download. */
  readonly #execPath = simulationNode();

  /** Vitest has no option for the executable. It calls `fork` synchronously, which reads `process.execPath`. */
  override start(): Promise<void> {
    const { execPath } = process;
    process.execPath = this.#execPath;
    try {
      return super.start();
    } finally {
      process.execPath = execPath;
    }
  }
}

export const SIMULATION_POOL: PoolRunnerInitializer = { name: POOL_NAME, createPoolWorker: (options) => new SimulationPoolWorker(options) };
