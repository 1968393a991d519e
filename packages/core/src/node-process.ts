import { ConfigurationError } from './errors.js';

/** The subset of Node's `process` that the core uses. It also runs in browsers, so it has no access to Node's types. */
export interface NodeProcess {
  readonly platform?: string;
  readonly versions: { readonly node?: string; readonly bun?: string; readonly deno?: string };
  readonly execArgv?: readonly string[];
  readonly env?: Readonly<Record<string, string | undefined>>;
  emitWarning(warning: string | Error): void;
  off(event: string, listener: (thrown: unknown) => void): NodeProcess;
  prependListener(event: string, listener: (thrown: unknown) => void): NodeProcess;
  listenerCount(event: string): number;
  nextTick(callback: () => void): void;
  constrainedMemory?(): number | undefined;
  getBuiltinModule<Name extends keyof Builtins>(name: Name): Builtins[Name];
}

export interface Require {
  (name: string): unknown;
  resolve(name: string): string;
}

/** The Node.js built-ins that are loaded at run time, because the core cannot import `node:` modules. */
export interface Builtins {
  'node:async_hooks': { readonly AsyncResource: new (type: string) => { runInAsyncScope<Result>(work: () => Result): Result } };
  'node:zlib': { readonly crc32?: (bytes: Uint8Array, seed: number) => number };
  'node:fs': {
    mkdirSync(path: string, options: { recursive: true; mode?: number }): string | undefined;
    mkdtempSync(prefix: string): string;
    rmSync(path: string, options: { recursive: true; force: true }): void;
    appendFileSync(path: string, data: Uint8Array, options: { mode: number }): void;
    writeFileSync(path: string, data: string, options: { mode: number }): void;
    utimesSync(path: string, accessed: Date, modified: Date): void;
    rmdirSync(path: string): void;
    readFileSync(path: string, encoding: 'utf8'): string;
    readdirSync(path: string): string[];
    existsSync(path: string | URL): boolean;
    renameSync(from: string, to: string): void;
    statSync(path: string): { readonly mode: number; readonly mtimeMs: number; isDirectory(): boolean; isFile(): boolean };
    copyFileSync(from: string, to: string, mode: number): void;
    chmodSync(path: string, mode: number): void;
    readonly constants: { readonly COPYFILE_FICLONE: number };
    openSync(path: string, flags: 'r' | 'r+'): number;
    fsyncSync(descriptor: number): void;
    closeSync(descriptor: number): void;
  };
  'node:crypto': object;
  'node:worker_threads': { markAsUntransferable(object: object): void };
  'node:module': { createRequire(from: string | undefined): Require; syncBuiltinESMExports(): void };
  'node:util': { isDeepStrictEqual(a: unknown, b: unknown, ...options: unknown[]): boolean };
  'node:os': { platform(): string; tmpdir(): string; totalmem(): number; uptime(): number };
  'node:timers/promises': { setImmediate(): Promise<void> };
  'node:vm': {
    runInNewContext(code: string): unknown;
    measureMemory(options: { readonly execution: 'eager' }): Promise<unknown>;
  };
  'node:v8': {
    getHeapStatistics(): { readonly heap_size_limit: number; readonly used_heap_size: number; readonly external_memory: number };
    getHeapSpaceStatistics(): readonly { readonly space_name: string; readonly space_used_size: number }[];
    readonly promiseHooks: { onInit(hook: (promise: unknown, parent: unknown) => void): () => void };
    setFlagsFromString(flags: string): void;
    GCProfiler: new () => { start(): void; stop(): { readonly statistics: readonly { readonly gcType: string }[] } };
  };
}

/** Returns undefined in a browser. A bundler's substitute may lack any member. */
export const nodeProcess = (): Partial<NodeProcess> | undefined => (globalThis as { readonly process?: NodeProcess }).process;

export const processEnvironment = (): NonNullable<NodeProcess['env']> => nodeProcess()?.env ?? {};

const MIN_NODE_VERSION = { major: 26, minor: 1 };

/** Throws `ConfigurationError` (`OLD_RUNTIME`) on a version of Node.js that is too old, about which npm only warns. */
export const refuseOldRuntime = (): void => {
  const { node, bun, deno } = nodeProcess()?.versions ?? {};
  // Bun and Deno report a version of Node.js that they emulate.
  if (node === undefined || bun !== undefined || deno !== undefined) return;
  const [major = 0, minor = 0] = node.split('.').map(Number);
  const min = MIN_NODE_VERSION;
  if (major < min.major || (major === min.major && minor < min.minor))
    throw new ConfigurationError('OLD_RUNTIME', `this is Node.js ${node}. Upgrade it to ${min.major}.${min.minor} or newer`);
};
