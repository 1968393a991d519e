import { RefusedError } from '../../../errors.js';
import type { Outcome } from '../../../replication/log/batch.js';
import type { ClientPort } from '../../../wiring/protocol.js';
import { errorOf } from '../../calls/settle.js';
import type { Settlement } from '../messages.js';
import type { CommandCall, QueryCall } from './calls.js';

/** A settlement without a result, and its reason. */
export type FailedSettlement = Extract<Settlement, { readonly status: string }>;

const utf8 = new TextDecoder();

/** Returns the error for an outcome in which a replica gave no result. */
export const failure = ({ bytes, withheld, threw, unkept }: Outcome, isQuery: boolean, door: Pick<ClientPort, 'obstacle'>): Error =>
  errorOf(isQuery ? 'failed' : threw ? 'threw' : unkept ? 'unkept' : withheld ? 'withheld' : 'invalid', utf8.decode(bytes), door);

/** Returns the error for a call that certainly had no effect. */
export const refusal = (failedSettlement: FailedSettlement, call: CommandCall | QueryCall, door: Pick<ClientPort, 'obstacle'>): Error => {
  switch (failedSettlement.status) {
    case 'no room':
      return new RefusedError(
        'NO_ROOM',
        `the disks of ${failedSettlement.nodes.join(', ')} are nearly full, so new commands are refused; reads still work. Free disk space there, then try again. Nothing happened`,
      );
    case 'beyond the log':
      return new RefusedError(
        'BEYOND_THE_LOG',
        `atLeast is ${(call as QueryCall).atLeast}, but the log ends at ${failedSettlement.end}. Pass a position returned by a client of this group`,
      );
    default:
      return errorOf(failedSettlement.status === 'overloaded' ? 'overloaded' : 'refused', failedSettlement.reason, door);
  }
};
