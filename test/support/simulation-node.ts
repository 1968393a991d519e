import { nodeExecutable } from './downloads.js';

/**
 * Returns the executable that runs simulations: the version of Node that `SYNOD_SIMULATION_NODE` names, or else the current one. A seed
 * yields the same history on every version, but Node 24 computes it faster than Node 20.
 */
export const simulationNode = (): string => {
  const version = process.env.SYNOD_SIMULATION_NODE;
  return version ? nodeExecutable(version) : process.execPath;
};
