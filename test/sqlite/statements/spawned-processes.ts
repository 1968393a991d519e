import childProcess, { type ChildProcess, type SpawnOptions } from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished } from 'vitest';

/**
 * Returns the list of the processes that the current test spawns. `onSpawn` may throw, or return other arguments for Node.js. The processes
 * get NODE_OPTIONS, which makes them load the bundled modules in a fraction of the time.
 */
export const spawnedProcesses = (onSpawn = (args: readonly string[]) => args): readonly ChildProcess[] => {
  const { spawn } = childProcess;
  const spawned: ChildProcess[] = [];
  childProcess.spawn = ((command: string, args: string[], options: SpawnOptions) => {
    const child = spawn(command, onSpawn(args), { ...options, env: { ...options.env, NODE_OPTIONS: process.env.NODE_OPTIONS } });
    spawned.push(child);
    return child;
  }) as typeof spawn;
  syncBuiltinESMExports();
  onTestFinished(() => {
    childProcess.spawn = spawn;
    syncBuiltinESMExports();
  });
  return spawned;
};
