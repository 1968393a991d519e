/** A block that quotes a file which other tests run. */
export type Quotation =
  /** The whole file. */
  | { readonly file: string }
  /** Consecutive lines of the file, without their common indentation. */
  | { readonly excerptOf: string };

/**
 * A block that is completed to a program. Each key of `replace` must occur in the block; it replaces a user's hosts and directories with the
 * test's. The program exports `observed`, which must equal `expected`.
 */
export interface Composed {
  readonly before?: string;
  readonly replace?: Readonly<Record<string, string>>;
  readonly after?: string;
  readonly expected?: unknown;
}

/** The program to which a TypeScript block belongs. */
export type Program = Quotation | Composed;

export const isQuotation = (program: Program): program is Quotation => 'file' in program || 'excerptOf' in program;
