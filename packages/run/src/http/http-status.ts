import { StoppedError, SynodError } from '@synod/core';

/** 429, 503 and 507 invite a retry, so they list only codes that guarantee that the call had no effect. */
const CODES_BY_STATUS = {
  400: ['BAD_KEY', 'BAD_IDEMPOTENCY_KEY', 'BAD_RANGE', 'NOT_PLAIN_DATA'],
  404: ['NO_SUCH_METHOD'],
  409: ['LOCK_TAKEN', 'REJECTED', 'SQLITE_CONSTRAINT'],
  410: ['HISTORY_TRIMMED', 'HISTORY_RESET', 'CHANGES_FORGOTTEN', 'OTHER_LOG', 'BEYOND_THE_LOG'],
  413: ['TOO_LARGE', 'SQLITE_TOOBIG'],
  422: ['IDEMPOTENCY_KEY_REUSED'],
  429: ['INBOX_FULL'],
  503: [
    'UNAVAILABLE',
    'OVERLOADED',
    'REPLICAS_DISAGREE',
    'IDEMPOTENCY_KEYS_FULL',
    'NEWER_VERSION',
    'TURN_TIMEOUT',
    'NOT_RUNNING',
    'STOPPED',
    'OTHER_CLUSTER',
    'STATE_GONE',
    'UNDECIDED',
    'SQLITE_BUSY',
  ],
  504: ['UNKNOWN_OUTCOME', 'LEASE_LOST', 'NODE_STOPS', 'ASK_TIMEOUT', 'ASK_INTERRUPTED'],
  507: ['NO_ROOM', 'STORE_FULL', 'SQLITE_FULL'],
};
const STATUSES = new Map(Object.entries(CODES_BY_STATUS).flatMap(([status, codes]) => codes.map((code) => [code, Number(status)])));

/** The errors of a replicated value whose `cause` is the error that the application threw. */
const THROWN_CODES = ['COMMAND_THREW', 'QUERY_FAILED'];
/** Ends a cycle of causes. */
const MAX_CAUSES = 8;

/**
 * Returns the HTTP status for any thrown value, or 500 if it has none. `ownCodes` has the statuses of the codes that your commands, reads and
 * methods throw, and overrides those of Synod. An error that wraps another as its `cause`, as Drizzle's do, has the status of that error.
 *
 *     response.writeHead(httpStatus(error, { SOLD_OUT: 409 })).end();
 */
export const httpStatus = (error: unknown, ownCodes: Readonly<Record<string, number>> = {}): number => {
  for (let [each, depth] = [error, 0]; each !== undefined && depth < MAX_CAUSES; depth++) {
    const { code, cause } = Object(each) as { code?: unknown; cause?: unknown };
    if (each instanceof StoppedError && each.isInDoubt) return httpStatus(new SynodError('UNKNOWN_OUTCOME', each.message), ownCodes);
    const isThrown = each instanceof SynodError && THROWN_CODES.includes(each.code);
    const thrownCode: unknown = isThrown ? Object(cause).code : undefined;
    // SQLite extends its codes with a suffix, as in SQLITE_CONSTRAINT_UNIQUE.
    const codes = [thrownCode, code]
      .filter((one) => typeof one === 'string' || typeof one === 'number')
      .flatMap((one) => [String(one), String(one).replace(/^(SQLITE_[A-Z]+)_.*/, '$1')]);
    const own = codes.find((one) => Object.hasOwn(ownCodes, one));
    if (own !== undefined) return ownCodes[own] as number;
    // The same code from another library does not guarantee that nothing happened.
    if (each instanceof SynodError) return codes.map((one) => STATUSES.get(one)).find(Boolean) ?? 500;
    each = cause;
  }
  return 500;
};
