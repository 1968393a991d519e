import { loadScript } from './load-script.js';

/** The registry of worker entry functions. Each worker script of the page adds one. */
const workers = globalThis as { synodWorkers?: Readonly<Record<string, () => void>> };

/**
 * Starts a worker that runs the function in `NAME.js`. The source is passed as a blob, because browsers do not start a worker from a file
 * if the page itself was opened as a file.
 */
export const startWorker = async (name: string): Promise<Worker> => {
  if (workers.synodWorkers?.[name] === undefined) await loadScript(name);
  const source = `(${workers.synodWorkers?.[name]})()`;
  return new Worker(URL.createObjectURL(new Blob([source], { type: 'text/javascript' })));
};
