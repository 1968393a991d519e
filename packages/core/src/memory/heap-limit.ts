/** The inputs that reveal how V8's heap was configured. */
export interface V8Setup {
  /** `heap_size_limit` from V8's statistics, in bytes. It includes the young generation, which holds only short-lived objects. */
  readonly limit: number;
  /** Node's command-line flags, such as `--max-old-space-size=256`. If a flag is repeated, the last one wins. */
  readonly flags: readonly string[];
  /** The memory in bytes to which `--max-old-space-size-percentage` refers. */
  readonly memoryBytes: number;
}

const BYTES_PER_MB = 1024 * 1024;

/** Number of spaces in the young generation at its largest. They have equal size, a power of two in MB. */
const YOUNG_GENERATION_SPACES = 3;
/** By default, such a space has this share of the old space's size, up to the max. */
const SEMI_SPACE_SHARE = 1 / 32;
const MAX_SEMI_SPACE_MB = 32;

/**
 * Returns the max bytes of live objects in V8's heap (the old-space limit). V8 reports only the total limit, so the young generation is
 * subtracted. Its size depends on the flags and the machine's memory.
 */
export const oldSpaceLimit = ({ limit, flags, memoryBytes }: V8Setup): number => {
  const percentage = numberIn(flags, 'max-old-space-size-percentage');
  const oldSpaceMb = Math.floor((percentage / 100) * (memoryBytes / BYTES_PER_MB)) || numberIn(flags, 'max-old-space-size');
  if (oldSpaceMb > 0) return Math.min(limit, oldSpaceMb * BYTES_PER_MB);
  const semiSpaceMb = numberIn(flags, 'max-semi-space-size');
  if (semiSpaceMb > 0) return Math.max(limit / 2, limit - YOUNG_GENERATION_SPACES * 2 ** Math.ceil(Math.log2(semiSpaceMb)) * BYTES_PER_MB);
  return Math.max(
    limit - YOUNG_GENERATION_SPACES * MAX_SEMI_SPACE_MB * BYTES_PER_MB,
    limit / (1 + YOUNG_GENERATION_SPACES * SEMI_SPACE_SHARE),
  );
};

/** Returns the value of a numeric flag, or 0 if it is not set. V8 accepts `_` for `-` in flag names. */
const numberIn = (flags: readonly string[], name: string): number => {
  const values = flags.flatMap((flag) => {
    const [flagName, value] = flag.split('=');
    return flagName!.replace(/^--?/, '').replaceAll('_', '-') === name ? [Number(value)] : [];
  });
  return values.at(-1) || 0;
};
