import { ConfigurationError } from '../errors.js';

/** The Node.js built-ins that are loaded at run time. Core also runs in browsers, so it cannot import `node:` modules. */
interface Builtins {
  'node:fs': {
    mkdirSync(path: string, options: { recursive: true; mode?: number }): string | undefined;
    mkdtempSync(prefix: string): string;
    rmSync(path: string, options: { recursive: true; force: true }): void;
    rmdirSync(path: string): void;
    readdirSync(path: string): string[];
    existsSync(path: string): boolean;
    renameSync(from: string, to: string): void;
    openSync(path: string, flags: 'r'): number;
    fsyncSync(descriptor: number): void;
    closeSync(descriptor: number): void;
  };
  'node:os': { tmpdir(): string; platform(): string };
}

interface NodeProcess {
  getBuiltinModule?<Name extends keyof Builtins>(name: Name): Builtins[Name];
}

export const builtin = <Name extends keyof Builtins>(name: Name): Builtins[Name] => {
  const module = (globalThis as { readonly process?: NodeProcess }).process?.getBuiltinModule?.(name);
  if (module !== undefined) return module;
  throw new ConfigurationError(
    'BAD_STATE_MACHINE',
    'the state machine needs a directory, and this runtime has no process.getBuiltinModule to create one; use Node.js 20.16 or later',
  );
};

export const createTemporaryDirectory = (): string => builtin('node:fs').mkdtempSync(`${builtin('node:os').tmpdir()}/synod-state-`);

export const removeDirectory = (path: string): void => builtin('node:fs').rmSync(path, { recursive: true, force: true });

/** Creates a subdirectory in a storage's state directory, and syncs its parents so that it survives a power failure. */
export const createDurableDirectory = (stateDirectory: string, name: string): string => {
  const fs = builtin('node:fs');
  const path = `${stateDirectory}/${name}`;
  fs.mkdirSync(path, { recursive: true });
  // Windows cannot sync a directory.
  for (const parent of builtin('node:os').platform() === 'win32' ? [] : [stateDirectory, `${stateDirectory}/..`]) {
    const descriptor = fs.openSync(parent, 'r');
    try {
      fs.fsyncSync(descriptor);
    } finally {
      fs.closeSync(descriptor);
    }
  }
  return path;
};
