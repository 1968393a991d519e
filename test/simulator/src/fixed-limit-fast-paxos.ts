import * as product from '@synod/fast-paxos';

// The default policy keeps the fast path closed where it gains nothing, as on three nodes or a local network. These variants set
// `collisions`, so that tests exercise the fast path there too.

/** The settings that select the default policy even in these variants. */
export const DEFAULT_POLICY = { fast: {} } as product.FastPaxosSettings;

const withFixedLimits = (fast: product.FastSettings | undefined): product.FastSettings =>
  fast !== undefined && fast === DEFAULT_POLICY.fast ? fast : { collisions: 0.25, ...fast };

export const fastPaxos: typeof product.fastPaxos = (settings = {}) =>
  product.fastPaxos({ ...settings, fast: withFixedLimits(settings.fast) });

export const fastPaxosLog: typeof product.fastPaxosLog = (fast) => product.fastPaxosLog(withFixedLimits(fast));
