type UnsupportedFeatures = readonly (readonly [what: string, names: RegExp])[];

const ALWAYS_UNSUPPORTED: UnsupportedFeatures = [
  ['geographic indexes', /^GEO[A-Z]+(_RO)?$/],
  ['HyperLogLogs', /^PF[A-Z]+$/],
  ['functions', /^(FUNCTION|FCALL(_RO)?)$/],
];

/**
 * The Redis commands that scripts cannot call in the first two versions of the Lua sandbox, grouped by the feature that the error names. A
 * script may depend on that error text, so this list must stay as released.
 */
const LEGACY_UNSUPPORTED: UnsupportedFeatures = [
  ['lists', /^(B?(L|R)(POP|PUSH|PUSHX|MOVE|MPOP|POPLPUSH)|BRPOPLPUSH|L(INDEX|INSERT|LEN|POS|RANGE|REM|SET|TRIM))$/],
  [
    'sets',
    /^S(ADD|CARD|DIFF|DIFFSTORE|INTER|INTERCARD|INTERSTORE|ISMEMBER|MEMBERS|MISMEMBER|MOVE|POP|RANDMEMBER|REM|SCAN|UNION|UNIONSTORE)$/,
  ],
  ['sorted sets', /^B?Z[A-Z]+$/],
  ['streams', /^X[A-Z]+$/],
  ['publish/subscribe', /^([PS]?(UN)?SUBSCRIBE|S?PUBLISH|PUBSUB)$/],
  ['bitmaps', /^([GS]ETBIT|BIT[A-Z]+(_RO)?)$/],
  ...ALWAYS_UNSUPPORTED,
];

/** The Redis commands that the store does not support, by feature. */
const UNSUPPORTED: UnsupportedFeatures = [
  ['sorting', /^SORT(_RO)?$/],
  ['sharded channels', /^S((UN)?SUBSCRIBE|PUBLISH)$/],
  ...ALWAYS_UNSUPPORTED,
];

const reasonLookup =
  (unsupportedFeatures: UnsupportedFeatures) =>
  (command: string): string => {
    const what = unsupportedFeatures.find(([, names]) => names.test(command.toUpperCase()))?.[0];
    return what === undefined ? '' : ` (the store has no ${what}: see the table of commands)`;
  };

/**
 * Returns a suffix for the "unknown command" error if the command exists in Redis but is unsupported, and so is not a typo. Otherwise
 * returns an empty string.
 */
export const unsupportedReason = reasonLookup(UNSUPPORTED);
/**
 * Returns the hint that is added to the "unknown command" error for an unsupported Redis command, as the first two versions of the Lua
 * sandbox word it. Their error texts must not change.
 */
export const legacyUnsupportedReason = reasonLookup(LEGACY_UNSUPPORTED);
