/** The subset of the WebAssembly API that is used here. Every Node version has it, but its types come only with the browser typings. */
interface WebAssemblyApi {
  readonly Module: {
    new (bytes: Uint8Array): Module;
    imports(module: Module): { module: string; name: string }[];
  };
  readonly Instance: new (module: Module, imports: Imports) => { readonly exports: Readonly<Record<string, unknown>> };
}

export type Module = object;

export type Imports = Record<string, Record<string, unknown>>;

export interface Memory {
  readonly buffer: ArrayBuffer;
}

export interface Table {
  get(index: number): (...args: number[]) => number;
  set(index: number, value: unknown): void;
  /** Grows the table, and returns its previous length. */
  grow(by: number): number;
}

export const { Module, Instance } = (globalThis as unknown as { WebAssembly: WebAssemblyApi }).WebAssembly;
