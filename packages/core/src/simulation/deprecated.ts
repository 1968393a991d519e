/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '../member-aliases.js';
import { Clients } from './clients.js';
import { DiskContents } from './disk-contents.js';
import { AcceptorSets } from './invariants/ballots/acceptor-sets.js';
import { MembershipTracker } from './invariants/ballots/membership-tracker.js';
import { VoteHistory } from './invariants/ballots/vote-history.js';
import { RollingUpgradeOperator } from './rolling-upgrade-operator.js';
import { SimulatedCluster } from './simulated-cluster.js';
import { SimulatedDisk } from './simulated-disk.js';
import { SimulatedNetwork } from './simulated-network.js';
import { Trace } from './trace.js';
import { ChildScheduler } from './virtual-scheduler.js';

export type {
  /** @deprecated Use `AcceptorEvidence`. */
  AcceptorEvidence as Testimony,
} from './invariants/ballots/acceptor-evidence.js';
export {
  /** @deprecated Use `MembershipTracker`. */
  MembershipTracker as MembersInLog,
} from './invariants/ballots/membership-tracker.js';
export {
  /** @deprecated Use `multiPaxosEvidence`. */
  multiPaxosEvidence as multiPaxosTestimony,
} from './invariants/multi-paxos/index.js';
export type {
  /** @deprecated Use `ObservedHost`. */
  ObservedHost as Onlooked,
} from './invariants/progress-diagnosis.js';
export {
  /** @deprecated Use `synodEvidence`. */
  evidence as synodTestimony,
} from './invariants/synod/acceptor-evidence.js';
export type {
  /** @deprecated Use `HoldPolicy`. */
  HoldPolicy as Beyond,
  /** @deprecated Use `MessageFilter`. */
  MessageFilter as Which,
} from './network-link-types.js';
export {
  /** @deprecated Use `summarizeCommand`. */
  summarizeCommand as tellCommand,
} from './playground-adapters/entry-summaries.js';
export type {
  /** @deprecated Use `ProtocolAdapter`. */
  ProtocolAdapter as Stage,
} from './playground-adapters/protocol-adapter.js';
export {
  /** @deprecated Use `RollingUpgradeOperator`. */
  RollingUpgradeOperator as ChangingPrograms,
} from './rolling-upgrade-operator.js';
export {
  /** @deprecated Use `simulateUpgrade`. */
  simulateUpgrade as rehearse,
  /** @deprecated Use `UpgradeSimulationOptions`. */
  type UpgradeSimulationOptions as Rehearsal,
  /** @deprecated Use `UpgradeSimulationResult`. */
  type UpgradeSimulationResult as Rehearsed,
} from './simulate-upgrade.js';
export {
  /** @deprecated Use `SimulatedCluster`. */
  SimulatedCluster as Scene,
} from './simulated-cluster.js';
export {
  /** @deprecated Use `observeMessages`. */
  observeMessages as overhear,
  /** @deprecated Use `withStateChecker`. */
  withStateChecker as watched,
} from './simulated-node-modules.js';

declare module './invariants/ballots/acceptor-sets.js' {
  interface AcceptorSets {
    /** @deprecated */ only: this['bitOf'];
  }
}
aliasMembers(AcceptorSets, { only: 'bitOf' });

declare module './virtual-scheduler.js' {
  interface ChildScheduler {
    /** @deprecated */ boundary: this['markCrashPoint'];
  }
}
aliasMembers(ChildScheduler, { boundary: 'markCrashPoint' });

declare module './clients.js' {
  interface Clients<Client> {
    /** @deprecated */ hurry: this['shortenTimeouts'];
    /** @deprecated */ ask: this['invokeOnce'];
  }
}
aliasMembers(Clients, { hurry: 'shortenTimeouts', ask: 'invokeOnce' });

declare module './disk-contents.js' {
  interface DiskContents {
    /** @deprecated */ settle: this['completeSync'];
    /** @deprecated */ fail: this['failSync'];
    /** @deprecated */ lose: this['powerCut'];
  }
}
aliasMembers(DiskContents, { settle: 'completeSync', fail: 'failSync', lose: 'powerCut' });

declare module './invariants/ballots/membership-tracker.js' {
  interface MembershipTracker {
    /** @deprecated */ dataOf: this['generationOf'];
  }
}
aliasMembers(MembershipTracker, { dataOf: 'generationOf' });

declare module './rolling-upgrade-operator.js' {
  interface RollingUpgradeOperator {
    /** @deprecated */ change: this['switchProgram'];
    /** @deprecated */ runsNext: this['runsNewProgram'];
  }
}
aliasMembers(RollingUpgradeOperator, { change: 'switchProgram', runsNext: 'runsNewProgram' });

declare module './simulated-cluster.js' {
  interface SimulatedCluster<Client> {
    /** @deprecated */ comesBack: this['checkRecovery'];
  }
}
aliasMembers(SimulatedCluster, { comesBack: 'checkRecovery' });

declare module './simulated-disk.js' {
  interface SimulatedDisk {
    /** @deprecated */ putRight: this['restoreCurrent'];
    /** @deprecated */ crashed: this['copyAfterCrash'];
  }
}
aliasMembers(SimulatedDisk, { putRight: 'restoreCurrent', crashed: 'copyAfterCrash' });

declare module './simulated-network.js' {
  interface SimulatedNetwork {
    /** @deprecated */ mend: this['restoreLink'];
    /** @deprecated */ letGo: this['releaseHeldFrame'];
    /** @deprecated */ narrow: this['limitFrames'];
    /** @deprecated */ remember: this['recordForReplay'];
    /** @deprecated */ lose: this['reportDisconnected'];
    /** @deprecated */ worsen: this['degradeLinks'];
  }
}
aliasMembers(SimulatedNetwork, {
  mend: 'restoreLink',
  letGo: 'releaseHeldFrame',
  narrow: 'limitFrames',
  remember: 'recordForReplay',
  lose: 'reportDisconnected',
  worsen: 'degradeLinks',
});

declare module './trace.js' {
  interface Trace {
    /** @deprecated */ tell: this['emitUnhashed'];
    /** @deprecated */ heard: this['emitNodeEvent'];
    /** @deprecated */ died: this['discardUnsent'];
    /** @deprecated */ frame: this['messagesInFrame'];
  }
}
aliasMembers(Trace, { tell: 'emitUnhashed', heard: 'emitNodeEvent', died: 'discardUnsent', frame: 'messagesInFrame' });

declare module './invariants/ballots/vote-history.js' {
  interface VoteHistory {
    /** @deprecated */ recast: this['replaceVotes'];
    /** @deprecated */ in: this['proposalsIn'];
    /** @deprecated */ hear: this['receive'];
    /** @deprecated */ hearChosen: this['receiveChosen'];
    /** @deprecated */ tell: this['markReceived'];
    /** @deprecated */ began: this['onRecovered'];
  }
}
aliasMembers(VoteHistory, {
  recast: 'replaceVotes',
  in: 'proposalsIn',
  hear: 'receive',
  hearChosen: 'receiveChosen',
  tell: 'markReceived',
  began: 'onRecovered',
});
