import * as core from '@synod/core';

/** A message from the worker: a line of the program's output, or its end. */
export type WorkerMessage = { readonly line: string } | { readonly ended: true; readonly problem?: string };

const worker = globalThis as unknown as {
  onmessage: (event: { readonly data: string }) => void;
  postMessage(workerMessage: WorkerMessage): void;
};

const format = (value: unknown): string => (typeof value === 'string' ? value : (JSON.stringify(value) ?? String(value)));

/** Replaces the program's imports of Synod with destructuring of an argument, because browsers cannot resolve packages. */
const withoutImports = (program: string): string =>
  program.replace(
    /import\s*\{([^}]*)\}\s*from\s*['"](?:@synod\/core|synod)['"];?/g,
    (_, names: string) => `const {${names.replace(/\bas\b/g, ':')}} = synod;`,
  );

type Run = (synod: typeof core, console: object) => Promise<void>;
const AsyncFunction = (async () => {}).constructor as new (...parts: string[]) => Run;

const write = (...values: readonly unknown[]): void => worker.postMessage({ line: values.map(format).join(' ') });

worker.onmessage = async ({ data: program }) => {
  try {
    await new AsyncFunction('synod', 'console', withoutImports(program))(core, {
      ...console,
      log: write,
      error: write,
      warn: write,
      info: write,
    });
    worker.postMessage({ ended: true });
  } catch (error) {
    worker.postMessage({ ended: true, problem: error instanceof Error ? `${error.name}: ${error.message}` : String(error) });
  }
};
