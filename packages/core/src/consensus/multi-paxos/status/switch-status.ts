import { definedFields } from '../../../status/defined-fields.js';
import type { SwitchStatus } from '../../../status/log-gauges.js';
import type { MembershipView } from '../shared/membership-view.js';
import { isSwitched, ruleKey, startedFast } from '../shared/protocol-switch.js';

/** Returns the fields of the status that show a protocol switch. Undefined in a group that cannot switch, and has not. */
export const switchStatus = ({ membership, program, initialFingerprint }: MembershipView): SwitchStatus | undefined => {
  const { newest, before = newest, settled } = membership;
  if (program === undefined && !isSwitched(newest) && !isSwitched(before)) return undefined;
  const configuration = settled.era < newest.era ? before : newest;
  const active = program?.active(configuration) ?? configuration.quorums;
  const wanted = program?.wanted(configuration);
  return definedFields<SwitchStatus>({
    activeProtocol: startedFast(initialFingerprint) === isSwitched(configuration) ? 'multiPaxos' : 'fastPaxos',
    activeQuorums: active?.name,
    wantedQuorums:
      active && wanted && ruleKey(wanted) !== ruleKey(active) ? (typeof wanted === 'string' ? 'invalid' : wanted.name) : undefined,
  });
};
