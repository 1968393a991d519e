/** A server process that is measured. */
export interface Server {
  /** µs of CPU time that it has used. */
  cpu(): Promise<number>;
  stop(): Promise<void>;
}

/** Servers, and the port that clients connect to, which is the leader's if there is one. */
export interface Served {
  readonly servers: readonly Server[];
  readonly port: number;
}
