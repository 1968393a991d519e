/** Nodes and clients of either version log this while a leader restarts. */
const RESTART_WARNING = /leader \w does not answer this node, so requests go through/;

/**
 * These report delays of several seconds, which are real if the processes wait for a core. NATS ends a TLS handshake after 2 s.
 * `format-switch.e2e.test.ts` runs in virtual time, and accepts none of them.
 */
const DELAY_WARNINGS = [
  /group \S+ (has been unavailable for|is available again after) \d+ s/,
  /log time is \d+ s behind the clocks/,
  /has lost its lease on the actors/,
  /waiting for a NATS server: \S+ write EPIPE/,
];

/** Returns true if an upgrade from the last release must not cause this warning. */
export const isUnexpected = (warning: string): boolean => ![RESTART_WARNING, ...DELAY_WARNINGS].some((pattern) => pattern.test(warning));
