import { colocated } from '@synod/core';
import type { Subject } from '@synod/core/simulation';
import { fastMajority, twoThirds } from '@synod/fast-paxos';
import { apart, decreeApart, flexible, flexibleFast } from './placements.js';
import { small } from './subjects/common.js';
import { connectedListOn } from './subjects/connected-lists.js';
import { changingDecreeOn, decreeOn, fastDecreeOn, QUICK } from './subjects/decrees.js';
import { durableActorsOn } from './subjects/durable-actors.js';
import { anyWithEverybodys, egalitarianListOn, egalitarianListsOn } from './subjects/epaxos.js';
import { changingFastListOn, fastListOn, interruptedFastListOn } from './subjects/fast-lists.js';
import { changingLeasedListOn, changingQuorumReadListOn, leasedListOn, quorumReadListOn } from './subjects/leased-lists.js';
import {
  changingListOn,
  cutOffListOn,
  listInThreads,
  listOn,
  listOnDisk,
  operatedListOn,
  retriedListOn,
  smallLog,
  upgradedListOn,
} from './subjects/lists.js';
import { locksOn } from './subjects/locks.js';
import { FAST_PAXOS, FAST_PAXOS_PLUGIN } from './subjects/log-kits.js';
import { overloadedListOn } from './subjects/overloaded-lists.js';
import { regionalFastListOn, regionalListOn, regionalQuorumReadListOn } from './subjects/regional-lists.js';
import { changingRegistersOn, registersOn } from './subjects/registers.js';
import { replacedFastListOn } from './subjects/replaced-fast-parts.js';
import { replacedListOn } from './subjects/replaced-parts.js';
import { roomsOn } from './subjects/rooms.js';
import { speculativeListOn } from './subjects/speculative-paxos.js';
import { storeOn } from './subjects/store.js';
import { withLowStreamThresholds } from './subjects/streams.js';
import { confirmedValueListOn, valueListOn } from './subjects/value-lists.js';
import { throwingListOn, versionedListOn } from './subjects/versioned-lists.js';
import { anyQuery, watched } from './subjects/watched-lists.js';

/** The protocols that can be simulated, by name. Each function returns the system under test for the given nodes. */
export const PROTOCOLS: Readonly<Record<string, (nodes: readonly string[]) => Subject<unknown>>> = {
  'multi-paxos': (nodes) => listOn(colocated(nodes)),
  'multi-paxos-apart': (nodes) => {
    const placed = apart(nodes);
    return listOn(placed, smallLog(placed));
  },
  'multi-paxos-flexible': (nodes) => listOn(apart(nodes), undefined, flexible),
  'multi-paxos-store': (nodes) => storeOn(colocated(nodes)),
  'multi-paxos-locks': (nodes) => locksOn(colocated(nodes)),
  'multi-paxos-on-disk': (nodes) => listOnDisk(colocated(nodes)),
  'multi-paxos-upgraded': (nodes) => upgradedListOn(colocated(nodes)),
  'multi-paxos-values': (nodes) => valueListOn(colocated(nodes)),
  'multi-paxos-values-confirmed': (nodes) => confirmedValueListOn(colocated(nodes)),
  'multi-paxos-throws': (nodes) => throwingListOn(colocated(nodes)),
  'multi-paxos-versions': (nodes) => versionedListOn(colocated(nodes)),
  'multi-paxos-members': (nodes) => changingListOn(colocated(nodes)),
  'multi-paxos-members-flexible': (nodes) => changingListOn(colocated(nodes), flexible),
  'multi-paxos-requests': (nodes) => operatedListOn(colocated(nodes)),
  'multi-paxos-leases': (nodes) => leasedListOn(colocated(nodes)),
  'multi-paxos-leases-members': (nodes) => changingLeasedListOn(colocated(nodes)),
  'multi-paxos-quorum-reads': (nodes) => quorumReadListOn(colocated(nodes)),
  'multi-paxos-quorum-reads-members': (nodes) => changingQuorumReadListOn(colocated(nodes)),
  'multi-paxos-connected': (nodes) => connectedListOn(colocated(nodes)),
  'multi-paxos-threads': (nodes) => listInThreads(colocated(nodes)),
  'multi-paxos-cut-off': (nodes) => cutOffListOn(colocated(nodes)),
  'multi-paxos-retries': (nodes) => retriedListOn(colocated(nodes)),
  'multi-paxos-watches': (nodes) => watched(valueListOn(colocated(nodes)), anyQuery),
  'multi-paxos-watches-members': (nodes) => watched(changingListOn(colocated(nodes))),
  'multi-paxos-watches-threads': (nodes) => watched(listInThreads(colocated(nodes))),
  'multi-paxos-regions': (nodes) => regionalListOn(colocated(nodes)),
  'multi-paxos-regions-quorum-reads': (nodes) => regionalQuorumReadListOn(colocated(nodes)),
  'multi-paxos-streams': (nodes) => withLowStreamThresholds(listOn(colocated(nodes))),
  'multi-paxos-streams-members': (nodes) => withLowStreamThresholds(changingListOn(colocated(nodes))),
  'multi-paxos-replaced-parts': replacedListOn,
  'multi-paxos-overload-commands': (nodes) => overloadedListOn(colocated(nodes), listOn, 'commands'),
  'multi-paxos-overload-reads': (nodes) => overloadedListOn(colocated(nodes), listOn, 'reads'),
  'multi-paxos-overload-mixed': (nodes) => overloadedListOn(colocated(nodes), listOn, 'mixed'),
  'multi-paxos-overload-links': (nodes) => overloadedListOn(colocated(nodes), listOn, 'links'),
  'fast-paxos': (nodes) => fastListOn(colocated(nodes)),
  'fast-paxos-members': (nodes) => changingFastListOn(colocated(nodes)),
  'fast-paxos-interrupted': (nodes) => interruptedFastListOn(colocated(nodes)),
  'fast-paxos-values': (nodes) => valueListOn(colocated(nodes), FAST_PAXOS),
  'fast-paxos-watches': (nodes) => watched(fastListOn(colocated(nodes))),
  'fast-paxos-regions': (nodes) => regionalFastListOn(colocated(nodes)),
  'fast-paxos-apart': (nodes) => {
    const placed = apart(nodes);
    return fastListOn(placed, { ...small(placed), fast: { steps: 3, timeout: 60 } }, flexibleFast);
  },
  'fast-paxos-replaced-parts': replacedFastListOn,
  'fast-paxos-locks': (nodes) => locksOn(colocated(nodes), FAST_PAXOS_PLUGIN),
  'fast-paxos-overload-commands': (nodes) => overloadedListOn(colocated(nodes), fastListOn, 'commands'),
  'fast-paxos-overload-mixed': (nodes) => overloadedListOn(colocated(nodes), fastListOn, 'mixed'),
  'fast-paxos-overload-links': (nodes) => overloadedListOn(colocated(nodes), fastListOn, 'links'),
  synod: (nodes) => decreeOn(colocated(nodes), QUICK),
  'synod-apart': (nodes) => decreeOn(decreeApart(nodes), { ...QUICK, learning: { distinguished: ['learner-1', 'proposer-2'] } }, flexible),
  'synod-members': (nodes) => changingDecreeOn(colocated(nodes)),
  epaxos: (nodes) => egalitarianListOn(nodes),
  'epaxos-keys-25': (nodes) => egalitarianListsOn(nodes, 250),
  'epaxos-keys-2': (nodes) => egalitarianListsOn(nodes, 20),
  'epaxos-keys-0': (nodes) => egalitarianListsOn(nodes, 0),
  'epaxos-any-key': (nodes) => egalitarianListsOn(nodes, 150, anyWithEverybodys),
  'speculative-paxos': (nodes) => speculativeListOn(nodes),
  'speculative-paxos-broker': (nodes) => speculativeListOn(nodes, { broker: true }),
  'speculative-paxos-undo': (nodes) => speculativeListOn(nodes, { back: 'by undo' }),
  'fast-synod': (nodes) => fastDecreeOn(colocated(nodes), fastMajority, 0),
  'fast-synod-uncoordinated': (nodes) => fastDecreeOn(colocated(nodes), twoThirds, 2),
  register: (nodes) => registersOn(colocated(nodes)),
  'register-flexible': (nodes) => registersOn(colocated(nodes), flexible),
  'register-members': (nodes) => changingRegistersOn(colocated(nodes)),
  'register-members-flexible': (nodes) => changingRegistersOn(colocated(nodes), flexible),
  'durable-actors': (nodes) => durableActorsOn(colocated(nodes)),
  'durable-actors-wrong-owners': (nodes) => durableActorsOn(colocated(nodes), 'wrong'),
  'durable-actors-keys': (nodes) => durableActorsOn(colocated(nodes), 'right', undefined, true),
  'durable-actors-rooms': (nodes) => roomsOn(colocated(nodes)),
  'durable-actors-on-disk': (nodes) => roomsOn(colocated(nodes), 'on disk'),
  'durable-actors-fast-paxos': (nodes) => durableActorsOn(colocated(nodes), 'right', FAST_PAXOS),
  'durable-actors-fast-paxos-plugin': (nodes) => roomsOn(colocated(nodes), 'on disk', FAST_PAXOS_PLUGIN),
};

/** Nodes are named a, b, c and so on. */
export const nodesOf = (size: number): readonly string[] => 'abcdefghijklmnopqrstuvwxyz'.slice(0, size).split('');
