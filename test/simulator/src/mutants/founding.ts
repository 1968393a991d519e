import type { Mutant } from './mutant.js';

const guard = 'packages/core/src/node/identity/founding-guard.ts';
const evidence = 'packages/core/src/node/identity/founding-evidence.ts';

/** Simulated histories never grow a cluster from one node, so these have directed tests. */
export const foundingMutants: readonly Mutant[] = [
  {
    name: 'founds-without-asking',
    file: guard,
    find: 'if (!listens && conditions === undefined)',
    replace: 'if (true)',
    breaks: 'a lone founder asks for its cluster before it founds one',
  },
  {
    name: 'silence-taken-for-empty',
    file: guard,
    find: 'new RollCall(conditions.listed,',
    replace: 'new RollCall([],',
    breaks: 'a cluster is founded only once every node of foundWith has answered',
  },
  {
    name: 'stale-answer-counts',
    file: 'packages/core/src/node/identity/roll-call.ts',
    find: 'this.#current.get(node) === this.#previous.get(node)',
    replace: 'true',
    breaks: 'the answers of the nodes in foundWith all held at one instant',
  },
  {
    name: 'restored-data-adopts-an-id',
    file: 'packages/core/src/node/identity/cluster-identity.ts',
    find: '!isOwn',
    replace: 'false',
    breaks: 'restored data never adopts the id of another cluster',
  },
  {
    name: 'lone-founder-called-rarely',
    file: 'packages/core/src/node/failure-detector/failure-detector.ts',
    find: 'this.loneFounders.has(node)',
    replace: 'false',
    breaks: 'a lone founder is called within its wait',
  },
  {
    name: 'founds-despite-a-caller',
    file: 'packages/core/src/node/identity/cluster-inquiry.ts',
    find: '!this.#awaitsCaller',
    replace: 'true',
    breaks: 'a node does not found a cluster while a caller has not replied',
  },
  {
    name: 'restored-beside-its-cluster',
    file: guard,
    find: 'decide(data, evidence.kind)',
    replace: "decide('nothing', evidence.kind)",
    breaks: 'restored data does not start beside a cluster that counts its node',
  },
  {
    name: 'group-founded-again',
    file: guard,
    find: '[{ topology }, ...groups]',
    replace: '[{ topology }]',
    breaks: 'the sole voter of any group asks before it founds',
  },
  {
    name: 'waits-at-every-start',
    file: 'packages/core/src/node/identity/stored-identity.ts',
    find: "key.includes('/')",
    replace: 'false',
    breaks: 'only the first start waits',
  },
  {
    name: 'client-taken-for-a-cluster',
    file: evidence,
    find: 'membersIn(report).includes(report.by)',
    replace: 'true',
    breaks: 'only a member proves that a cluster exists',
  },
  {
    name: 'rival-forgotten-by-a-restart',
    file: guard,
    find: 'storedAddresses === undefined',
    replace: 'true',
    breaks: 'a node that a rival has stopped does not serve after a restart',
  },
  {
    name: 'rival-ignored',
    file: 'packages/core/src/node/identity/cluster-identity.ts',
    find: 'this.onForeignCaller(from);',
    replace: '',
    breaks: 'a sole member stops when a rival calls',
  },
  {
    name: 'stray-node-stops-a-cluster',
    file: guard,
    find: 'isOnly(this.components.identity.self, members)',
    replace: 'members[0] === this.components.identity.self',
    breaks: 'only a sole member stops for a rival',
  },
  {
    name: 'stopped-by-any-caller',
    file: evidence,
    find: 'membersIn(report).includes(self)',
    replace: 'true',
    breaks: 'only a cluster that counts the node is a rival',
  },
  {
    name: 'removed-node-adds-itself',
    file: 'packages/core/src/node/admin/auto-join.ts',
    find: 'directory?.hasLeft',
    replace: 'false',
    breaks: 'a removed node never adds itself',
  },
  {
    name: 'late-replacement-undoes-a-removal',
    file: 'packages/core/src/consensus/multi-paxos/leader/members/reconfiguration-coordinator.ts',
    find: 'changeRequest.unlessRemoved',
    replace: 'false',
    breaks: 'a pending self-replacement does not bring back a removed node',
  },
  {
    name: 'why-asks-one-node',
    file: 'packages/operator/src/command/cluster/fetch-member-statuses.ts',
    find: 'missing.length === 0',
    replace: 'true',
    breaks: 'synod why queries every member',
  },
  {
    name: 'unchecked-node-is-well',
    file: 'packages/operator/src/command/diagnosis/unchecked-nodes.ts',
    find: 'names.length === 0',
    replace: 'true',
    breaks: 'synod why reports a member that it could not check',
  },
];
