import { mutantOf } from '../mutants/index.js';
import { loadWith } from '../mutation/load-with.js';
import type { Task, WorkerMessage } from './task.js';

/** An explorer process, which reports on standard output. */
const task = JSON.parse(process.argv[2] as string) as Task;
const send = (message: WorkerMessage): void => {
  process.stdout.write(`${JSON.stringify(message)}\n`);
};
// The parent process handles Ctrl-C, and kills this one.
process.on('SIGINT', () => {});
const mutant = task.planted === undefined ? undefined : mutantOf(task.planted);
const { explore } = await loadWith<typeof import('./explore.js')>(mutant, new URL('explore.js', import.meta.url));
await explore(task, send);
process.stdout.end(() => process.exit());
