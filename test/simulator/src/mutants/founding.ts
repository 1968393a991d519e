import type { Mutant } from './mutant.js';

const guard = 'packages/core/src/cluster/identity/founding-guard.ts';
const evidence = 'packages/core/src/cluster/identity/founding-evidence.ts';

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
    find: 'new RollCall(others,',
    replace: 'new RollCall([],',
    breaks: 'a cluster is founded only once every initial voter has answered',
  },
  {
    name: 'stale-answer-counts',
    file: 'packages/core/src/cluster/identity/roll-call.ts',
    find: 'this.#current.get(node) === this.#previous.get(node)',
    replace: 'true',
    breaks: 'the answers of the initial voters all held at one instant',
  },
  {
    name: 'restored-data-adopts-an-id',
    file: 'packages/core/src/cluster/identity/cluster-identity.ts',
    find: '!isOwn',
    replace: 'false',
    breaks: 'restored data never adopts the id of another cluster',
  },
  {
    name: 'lone-founder-called-rarely',
    file: 'packages/core/src/cluster/failure-detector/failure-detector.ts',
    find: 'this.loneFounders.has(node)',
    replace: 'false',
    breaks: 'a lone founder is called within its wait',
  },
  {
    name: 'founds-despite-a-caller',
    file: 'packages/core/src/cluster/identity/cluster-inquiry.ts',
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
    file: 'packages/core/src/cluster/identity/stored-identity.ts',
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
    name: 'founds-without-init',
    file: evidence,
    find: 'isInitialized || isPeerFounding',
    replace: 'true',
    breaks: 'only an explicit act founds a cluster',
  },
  {
    name: 'joiner-taken-for-a-founder',
    file: 'packages/core/src/cluster/identity/cluster-identity.ts',
    find: '!hasJoined',
    replace: 'true',
    breaks: 'empty voters follow only a voter that is founding',
  },
  {
    name: 'removed-node-adds-itself',
    file: 'packages/core/src/node/auto-join.ts',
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
    name: 'silent-voter-admits-a-joiner',
    file: 'packages/core/src/consensus/multi-paxos/leader/members/automatic-addition-guard.ts',
    find: '>= since',
    replace: '>= 0',
    breaks: 'an automatic addition counts only the voters that still respond',
  },
  {
    name: 'why-asks-one-node',
    file: 'packages/operator/src/view/fetch-member-statuses.ts',
    find: 'missing.length === 0',
    replace: 'true',
    breaks: 'synod why queries every member',
  },
  {
    name: 'unchecked-node-is-well',
    file: 'packages/operator/src/diagnosis/unchecked-nodes.ts',
    find: 'names.length === 0',
    replace: 'true',
    breaks: 'synod why reports a member that it could not check',
  },
];
