import { type Observable, of } from 'rxjs';
import { ConfigurationError } from '../../errors.js';
import { addressesOfKind } from '../../transport/dual-address.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { GroupMemberIndex } from '../directory/group-member-index.js';
import type { InitialTopology } from '../directory/initial-topology.js';
import { ClusterInquiry, INQUIRY_MS, type InquiryComponents } from './cluster-inquiry.js';

/**
 * Emits `initial`, unless the node has the data of a member, and its transport has already given it a client's name. It then fails with
 * `ConfigurationError` (`MISSING_JOIN`). The node may have been removed while it was down, so it first asks the members.
 */
export const refuseMissingJoin$ = (
  initial: InitialTopology,
  groups: readonly ResolvedGroup[],
  components: InquiryComponents,
): Observable<InitialTopology> => {
  const { identity, before } = initial;
  const { called, topology } = identity;
  // A client stores no founders.
  if (called === undefined || before?.founders === undefined) return of(initial);
  const index = new GroupMemberIndex(topology.nodes, new Map(groups.map((each) => [each.group.name, each.topology.nodes])));
  const isMember = (): boolean => index.groupsWithout(called).length < groups.length;
  for (const each of before.groups) index.learn(each);
  if (!isMember()) return of(initial);

  const { transport, scheduler } = components;
  const nodes = [...index.members].filter((node) => node !== called);
  const storedAddresses = before.places.filter(({ node }) => nodes.includes(node)).flatMap(({ at }) => addressesOfKind(at, transport.kind));
  const deadline = scheduler.now() + INQUIRY_MS;
  return new ClusterInquiry(components, { nodes, storedAddresses }).until$(({ reports }) => {
    for (const each of reports.flatMap((report) => report.groups)) index.learn(each);
    if (!isMember()) return initial;
    if (scheduler.now() < deadline) return undefined;
    throw new ConfigurationError(
      'MISSING_JOIN',
      `node ${called} has the data of a member, but "cluster" does not list it, so it would run as a client, without its vote. Keep its data, and add "join" with the address of a member in place of "cluster", or add "joins: true"`,
    );
  });
};
