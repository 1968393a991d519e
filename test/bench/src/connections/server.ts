/** What serves and is measured. */
export interface Server {
  /** µs of CPU time that it has used. */
  cpu(): Promise<number>;
  stop(): Promise<void>;
}

/** Servers, and the port of the one that clients connect to: that which leads, if one does. */
export interface Served {
  readonly servers: readonly Server[];
  readonly port: number;
}
