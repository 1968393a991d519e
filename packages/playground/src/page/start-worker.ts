/** The registry of worker entry functions. Each worker script of the page adds one. */
const workers = globalThis as { synodWorkers?: Readonly<Record<string, () => void>> };

/** Loads `NAME.js` from the page's directory, unless it is already loaded. */
const load = (name: string): Promise<void> =>
  new Promise((resolve, reject) => {
    if (workers.synodWorkers?.[name] !== undefined) return resolve();
    const script = document.createElement('script');
    script.src = `${name}.js`;
    script.onload = () => resolve();
    script.onerror = () => reject(new Error(`${name}.js could not be loaded`));
    document.head.append(script);
  });

/**
 * Starts a worker that runs the function in `NAME.js`. The source is passed as a blob, because browsers do not start a worker from a file
 * if the page itself was opened as a file.
 */
export const startWorker = async (name: string): Promise<Worker> => {
  await load(name);
  const source = `(${workers.synodWorkers?.[name]})()`;
  return new Worker(URL.createObjectURL(new Blob([source], { type: 'text/javascript' })));
};
