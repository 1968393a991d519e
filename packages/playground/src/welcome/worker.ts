import * as core from '@synod/core';

export type WorkerMessage = { readonly line: string } | { readonly ended: true; readonly problem?: string };

const send = (message: WorkerMessage): void => postMessage(message);

const format = (value: unknown): string => (typeof value === 'string' ? value : (JSON.stringify(value) ?? String(value)));

/** Replaces the program's imports of Synod with destructuring of an argument, because browsers cannot resolve packages. */
const withoutImports = (program: string): string =>
  program.replace(
    /import\s*\{([^}]*)\}\s*from\s*['"](?:@synod\/core|synod)['"];?/g,
    (_, names: string) => `const {${names.replace(/\bas\b/g, ':')}} = synod;`,
  );

type Run = (synod: typeof core, console: object) => Promise<void>;
const AsyncFunction = (async () => {}).constructor as new (...parts: string[]) => Run;

const write = (...values: readonly unknown[]): void => send({ line: values.map(format).join(' ') });

self.onmessage = async ({ data: program }: MessageEvent<string>) => {
  try {
    await new AsyncFunction('synod', 'console', withoutImports(program))(core, {
      ...console,
      log: write,
      error: write,
      warn: write,
      info: write,
    });
    send({ ended: true });
  } catch (error) {
    send({ ended: true, problem: error instanceof Error ? `${error.name}: ${error.message}` : String(error) });
  }
};
