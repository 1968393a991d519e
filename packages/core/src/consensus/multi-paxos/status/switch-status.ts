import type { GroupStatus } from '../../../status/group-status.js';
import type { MembershipView } from '../shared/membership-view.js';
import { isSwitched, ruleKey, startedFast } from '../shared/protocol-switch.js';

/** Returns the fields of the status that show a protocol switch. Undefined in a group that cannot switch, and has not. */
export const switchStatus = ({ membership, program, initialFingerprint }: MembershipView): Partial<GroupStatus> | undefined => {
  const { newest, before = newest, settled } = membership;
  if (program === undefined && !isSwitched(newest) && !isSwitched(before)) return undefined;
  const configuration = settled.era < newest.era ? before : newest;
  const active = program?.active(configuration) ?? configuration.quorums;
  const wanted = program?.wanted(configuration);
  return {
    activeProtocol: startedFast(initialFingerprint) === isSwitched(configuration) ? 'multiPaxos' : 'fastPaxos',
    ...(active && { activeQuorums: active.name }),
    ...(active && wanted && ruleKey(wanted) !== ruleKey(active) && { wantedQuorums: typeof wanted === 'string' ? 'invalid' : wanted.name }),
  };
};
