import { MemoryFullError, RefusedError } from '../../../errors.js';
import { withLinkedFrames } from '../../../replication/bug-stacks.js';
import type { Codec } from '../../../replication/codec.js';
import type { Outcome } from '../../../replication/log/batch-encoding.js';
import { commandThrewError } from '../../../replication/thrown-errors.js';
import { withLegacyTypes } from '../../../replication/values/legacy-types.js';
import type { ClientPort } from '../../../wiring/protocol.js';
import { errorOf } from '../../calls/call-completion.js';
import type { CommandCall, QueryCall } from '../messages/calls.js';
import type { Settlement } from '../messages.js';

/** The proposer's report that calls ended without a result, because they were refused or their outcome is unknown, with the reason. */
export type FailedSettlement = Extract<Settlement, { readonly status: string }>;

const utf8 = new TextDecoder();

/** Returns the error for a call that reached a replica but produced no result. */
export const failureError = (outcome: Outcome, isQuery: boolean, port: Pick<ClientPort, 'obstacle'>): Error => {
  const { bytes, withheld, threw, unkept, error = bytes } = outcome;
  if (threw && !isQuery) return commandThrewError(error);
  const why = isQuery ? 'failed' : unkept ? 'unkept' : withheld ? 'withheld' : 'invalid';
  return withLinkedFrames(errorOf(why, utf8.decode(bytes), port), bytes);
};

/** Explains why the replicas could not decode a command, if it has a type that their log format lacks. Otherwise returns `error`. */
export const withUnknownType = (error: Error, codec: Codec<unknown>, bytes: Uint8Array): Error => {
  if (!(error instanceof RefusedError) || error.code !== 'COMMAND_REFUSED') return error;
  try {
    const command = codec.decode(bytes);
    withLegacyTypes(() => codec.encode(command));
  } catch (refusal) {
    if (refusal instanceof RefusedError && refusal.code === 'NOT_PLAIN_DATA') return refusal;
  }
  return error;
};

/** Returns the error for a call that certainly had no effect. */
export const refusalError = (
  failedSettlement: FailedSettlement,
  call: CommandCall | QueryCall,
  port: Pick<ClientPort, 'obstacle'>,
): Error => {
  switch (failedSettlement.status) {
    case 'no room':
      return new RefusedError(
        'NO_ROOM',
        `the disks of ${failedSettlement.nodes.join(', ')} are nearly full, so new commands are refused; reads still work. Free disk space there, then try again. Nothing happened`,
      );
    case 'unconfirmable':
      return new RefusedError(failedSettlement.code, `${failedSettlement.reason}. Nothing happened`);
    case 'memory full':
      return new MemoryFullError(failedSettlement.nodes, failedSettlement.shortage);
    case 'beyond the log':
      return new RefusedError(
        'BEYOND_THE_LOG',
        `atLeast is ${(call as QueryCall).atLeast}, but the log ends at ${failedSettlement.end}. Pass a position returned by a client of this group`,
      );
    default: {
      const { status, reason, isShed } = failedSettlement;
      return Object.assign(errorOf(status === 'overloaded' ? 'overloaded' : 'refused', reason, port), isShed && { isShed });
    }
  }
};
