/** The subset of Node's `process` that memory measurement uses. The core also runs in browsers, so it has no access to Node's types. */
export interface NodeProcess {
  readonly versions: { readonly v8?: string };
  readonly execArgv?: readonly string[];
  readonly env?: { readonly NODE_OPTIONS?: string | undefined };
  emitWarning: unknown;
  constrainedMemory?(): number | undefined;
  getBuiltinModule<Name extends keyof Builtins>(name: Name): Builtins[Name];
}

export interface Builtins {
  'node:os': { totalmem(): number };
  'node:timers/promises': { setImmediate(): Promise<void> };
  'node:vm': {
    runInNewContext(code: string): unknown;
    measureMemory(options: { readonly execution: 'eager' }): Promise<unknown>;
  };
  'node:v8': {
    getHeapStatistics(): { readonly heap_size_limit: number; readonly used_heap_size: number; readonly external_memory: number };
    getHeapSpaceStatistics(): readonly { readonly space_name: string; readonly space_used_size: number }[];
    setFlagsFromString(flags: string): void;
    GCProfiler: new () => { start(): void; stop(): { readonly statistics: readonly { readonly gcType: string }[] } };
  };
}
