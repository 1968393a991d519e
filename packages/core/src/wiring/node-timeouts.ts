/** The timeouts of all groups of a node, in ms. They mean the same as the options of `multiPaxos`. */
export interface NodeTimeouts {
  readonly heartbeat?: number;
  readonly election?: { readonly min?: number; readonly max?: number };
  readonly retry?: number;
}

/** Returns `own`, with the timeouts that it omits taken from `defaults`. */
export const withTimeouts = <Settings extends NodeTimeouts>(own: Settings, defaults: NodeTimeouts = {}): Settings => ({
  ...defaults,
  ...own,
  ...(defaults.election && { election: { ...defaults.election, ...own.election } }),
});

/** Returns the options of a protocol that has no leader's timeouts, with the node's `retry` unless the group has its own. */
export const withNodeRetry = <Options extends { readonly retry: number }>(
  options: Options,
  own: { readonly retry?: number | undefined },
  { retry = options.retry }: NodeTimeouts,
): Options => ({ ...options, retry: own.retry ?? retry });
