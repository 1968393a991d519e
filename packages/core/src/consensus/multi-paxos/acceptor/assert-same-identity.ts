import type { Address } from '../../../actor/address.js';
import { ConfigurationError } from '../../../errors.js';
import type { AdmissionState } from '../../enrolment/admission-log.js';
import { changedQuorums } from '../../enrolment/voter-admission.js';
import { startedFast, switchOptionOf } from '../shared/protocol-switch.js';

/**
 * Throws `ConfigurationError` if a voter has stored another fingerprint of the group's initial protocol and quorums than `fingerprint`. The
 * code is `CHANGED_PROTOCOL` if a member that was added later has another protocol, and otherwise `CHANGED_ACCEPTORS`.
 */
export const assertSameIdentity = (self: Address, { formed, quorums: stored }: AdmissionState, fingerprint: string): void => {
  if (stored === '' || stored === fingerprint) return;
  const { message, code, diagnosis } = changedQuorums(self, stored, fingerprint);
  throw new ConfigurationError(
    formed || startedFast(stored) === startedFast(fingerprint) ? code : 'CHANGED_PROTOCOL',
    `${message}. To switch the protocol or the quorums by a rolling restart, use ${switchOptionOf(stored)}, with initialQuorums if the group started with quorums(…)`,
    { diagnosis },
  );
};
