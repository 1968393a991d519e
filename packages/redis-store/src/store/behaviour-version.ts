/**
 * The version of the rules by which a command runs. Replicas of different releases execute the same log, and a restarted node replays old entries, so a
 * released behaviour never changes. A correction gets a new version. Up to version 3 the opcode selects it (`commands.ts`), and from then on
 * the format of the log.
 *
 * | version | log format | changes |
 * |---|---|---|
 * | 1 | up to 7 | |
 * | 2 | 8 | Redis's syntax and range for scores, stream ids and counters; 64-bit integers and `struct` in Lua; scripts pay for elements; paged strings; PUBLISH counts in scripts; limits on transactions, patterns and pages |
 * | 3 | 10 | BITFIELD; Redis's checks of HRANDFIELD's count and of `struct.unpack`'s offset; Redis's syntax for numeric strings in Lua and in `bit` |
 * | 4 | 12 | scripts return the reply types of RESP3; their conversions stop at the limits; the error for a large reply names its limit |
 */
export type Rules = 1 | 2 | 3 | 4;

let active: Rules = 4;

/**
 * True if the running command must behave as in earlier releases, without later corrections, so that old log entries keep their results. A
 * command called by a script inherits this from the script.
 */
export const hasLegacyRules = (): boolean => active === 1;

/** True if the running command, or the script that called it, has the corrections of `version`. */
export const hasRulesOf = (version: Rules): boolean => active >= version;

/** Runs `work` under one version of the rules. Commands run synchronously, so one global variable serves all replicas of a process. */
export const withRules = <T>(rules: Rules, work: () => T): T => {
  const outer = active;
  active = rules;
  try {
    return work();
  } finally {
    active = outer;
  }
};
