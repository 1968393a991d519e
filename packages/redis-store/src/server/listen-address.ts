export interface ListenAddress {
  readonly host: string;
  /** The TCP port; 0 picks any free port. */
  readonly port: number;
}
