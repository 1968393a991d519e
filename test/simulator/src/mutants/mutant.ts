/** A piece of the compiled code, and its replacement. The changed text must be inside a function body. */
export interface Piece {
  /** The path of the source file, relative to the repository. */
  readonly file: string;
  /** Must occur exactly once in the compiled file. */
  readonly find: string;
  readonly replace: string;
}

/** A planted bug. */
export interface Mutant extends Piece {
  /** A unique name in kebab case. */
  readonly name: string;
  /** The rule that the bug breaks. */
  readonly breaks: string;
  /** Further guards that would mask the bug, and so are removed with it. */
  readonly also?: Piece | readonly Piece[];
  /** The cluster size that exposes the bug. Default: 3. */
  readonly nodes?: number;
  /** The protocol that exposes the bug. Default: multi-paxos. */
  readonly protocol?: string;
}
