import type { Address } from '../../../actor/address.js';
import { ConfigurationError } from '../../../errors.js';
import type { AdmissionState } from '../../enrolment/admission-log.js';
import { changedQuorums } from '../../enrolment/voter-admission.js';
import { startedFast, switchOptionOf } from '../shared/protocol-switch.js';

const CHANGED_VOTERS_ADVICE =
  'Restore the initial list of nodes and their roles, on all nodes. In development, you can instead delete the data of all nodes. To grow the cluster, start each new node with that list and SYNOD_ADDRESS, or with "join", and run "synod members add NODE". See docs/membership.md#add-a-node';

/** Returns the voters in the fingerprint of a majority or of counts. With any other rule, the quorums themselves name the nodes. */
const votersIn = (fingerprint: string): string | undefined => /(?:majority\(|counts\([\d,]+;)([^)]*)/i.exec(fingerprint)?.[1];

/**
 * Throws `ConfigurationError` if a voter has stored another fingerprint of the group's initial protocol and quorums than `fingerprint`. The
 * code is `CHANGED_PROTOCOL` if a member that was added later has another protocol, and otherwise `CHANGED_ACCEPTORS`.
 */
export const assertSameIdentity = (self: Address, { formed, quorums: stored }: AdmissionState, fingerprint: string): void => {
  if (stored === '' || stored === fingerprint) return;
  const isSameProtocol = startedFast(stored) === startedFast(fingerprint);
  const [before, now] = [stored, fingerprint].map(votersIn);
  if (isSameProtocol && before && now && before !== now) throw changedQuorums(self, stored, fingerprint, CHANGED_VOTERS_ADVICE);
  const { message, code, diagnosis } = changedQuorums(self, stored, fingerprint);
  throw new ConfigurationError(
    formed || isSameProtocol ? code : 'CHANGED_PROTOCOL',
    `${message}. To switch the protocol or the quorums by a rolling restart, use ${switchOptionOf(stored)}, with initialQuorums if the group started with quorums(…). To keep a version from inheriting quorums, set inheritParts: false`,
    { diagnosis },
  );
};
