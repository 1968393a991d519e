/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '../member-aliases.js';
import { BatchedCalls } from './calls/batched-calls.js';
import { LastSeen } from './election/last-seen.js';
import { Enrolment } from './enrolment/enrolment.js';
import { VoterAdmission } from './enrolment/voter-admission.js';
import { ExecutionDigests } from './execution-digests.js';
import { LogClock } from './log-clock.js';
import { LogExecutor } from './log-executor.js';
import { PromiseSurvey } from './promise-survey.js';
import { RoundLog } from './round-log.js';
import { SettingsCheck } from './settings-check.js';
import { StateReceiver, StateSender, StateTransfers } from './state-transfer/state-transfers.js';
import { StopErrors } from './stop-errors.js';

export type {
  /** @deprecated Use `NodeHeartbeat`. */
  NodeHeartbeat as Pulse,
} from '../actor/actor.js';
export {
  /** @deprecated Use `brandClass`. */
  brandClass as knowCopies,
} from '../duplicate-package-support.js';
export {
  /** @deprecated Use `MIN_ENTRY`. */
  MIN_ENTRY as LEAST_ENTRY,
} from '../replication/log/entry.js';
export type {
  /** @deprecated Use `RecoveredGroupData`. */
  RecoveredGroupData as Remains,
  /** @deprecated Use `SalvageReport`. */
  SalvageReport as Extract,
} from '../storage/salvage-interfaces.js';
export type {
  /** @deprecated Use `NodePort`. */
  NodePort as CallDoor,
} from './calls/call-client.js';
export {
  /** @deprecated Use `failedOutcome`. */
  failedOutcome as because,
  /** @deprecated Use `LocalRead`. */
  type LocalRead as Look,
  /** @deprecated Use `RetryCall`. */
  type RetryCall as AskAgain,
} from './calls/call-messages.js';
export {
  /** @deprecated Use `RemoteClock`. */
  type RemoteClock as ToldClock,
  /** @deprecated Use `remoteDeadline`. */
  remoteDeadline as lastMoment,
} from './calls/remote-deadline.js';
export {
  /** @deprecated Use `CommandExecutor`. */
  CommandExecutor as CalledMachine,
} from './command-executor.js';
export {
  /** @deprecated Use `CheckpointDurable`. */
  type CheckpointDurable as Checkpointed,
  /** @deprecated Use `EagerCheckpointer`. */
  EagerCheckpointer as SmallState,
} from './eager-checkpointer.js';
export type {
  /** @deprecated Use `TimeoutPolicy`. */
  TimeoutPolicy as Patience,
} from './election/election-timeout.js';
export {
  /** @deprecated Use `LastSeen`. */
  LastSeen as Contact,
} from './election/last-seen.js';
export type {
  /** @deprecated Use `DataDirectoryRecorded`. */
  DataDirectoryRecorded as Enrolled,
  /** @deprecated Use `NextDataEpochTimer`. */
  NextDataEpochTimer as EpochTimer,
  /** @deprecated Use `RecordDataDirectory`. */
  RecordDataDirectory as Enrol,
  /** @deprecated Use `RecordDataDirectoryRetryTimer`. */
  RecordDataDirectoryRetryTimer as EnrolTimer,
} from './enrolment/messages.js';
export type {
  /** @deprecated Use `TruncatedLog`. */
  TruncatedLog as SettledLog,
} from './enrolment/voter-admission.js';
export {
  /** @deprecated Use `VoterAdmission`. */
  VoterAdmission as Admission,
} from './enrolment/voter-admission.js';
export {
  /** @deprecated Use `LogClock`. */
  LeastLogTime,
} from './least-log-time.js';
export {
  /** @deprecated Use `StopErrors`. */
  StopErrors as LastWords,
  /** @deprecated Use `withUnavailableReason`. */
  withUnavailableReason as withObstacle,
} from './stop-errors.js';

declare module './calls/batched-calls.js' {
  interface BatchedCalls<Details, Type> {
    /** @deprecated */ again: this['retryCall'];
    /** @deprecated */ tooLate: this['onDeadline'];
    /** @deprecated */ ended: this['settleCalls'];
    /** @deprecated */ lost: this['abandonBatch'];
  }
}
aliasMembers(BatchedCalls, { again: 'retryCall', tooLate: 'onDeadline', ended: 'settleCalls', lost: 'abandonBatch' });

declare module './enrolment/enrolment.js' {
  interface Enrolment {
    /** @deprecated */ end: this['grantWithoutReplies'];
    /** @deprecated */ begin: this['requestNewEpoch'];
    /** @deprecated */ ask: this['requestFromAcceptors'];
    /** @deprecated */ answered: this['onAcceptorReply'];
    /** @deprecated */ met: this['onContact'];
  }
}
aliasMembers(Enrolment, {
  end: 'grantWithoutReplies',
  begin: 'requestNewEpoch',
  ask: 'requestFromAcceptors',
  answered: 'onAcceptorReply',
  met: 'onContact',
});

declare module './execution-digests.js' {
  interface ExecutionDigests {
    /** @deprecated */ timer: this['onIdleTimer'];
    /** @deprecated */ executed: this['verifyOrRecord'];
  }
}
aliasMembers(ExecutionDigests, { timer: 'onIdleTimer', executed: 'verifyOrRecord' });

declare module './election/last-seen.js' {
  interface LastSeen {
    /** @deprecated */ heard: this['markSeen'];
  }
}
aliasMembers(LastSeen, { heard: 'markSeen' });

declare module './log-clock.js' {
  interface LogClock {
    /** @deprecated */ believe: this['stepForward'];
  }
}
aliasMembers(LogClock, { believe: 'stepForward' });

declare module './log-executor.js' {
  interface LogExecutor {
    /** @deprecated */ runForNow: this['runSpeculatively'];
  }
}
aliasMembers(LogExecutor, { runForNow: 'runSpeculatively' });

declare module './promise-survey.js' {
  interface PromiseSurvey<Question> {
    /** @deprecated */ ask: this['queryAcceptors'];
    /** @deprecated */ answered: this['recordResponse'];
  }
}
aliasMembers(PromiseSurvey, { ask: 'queryAcceptors', answered: 'recordResponse' });

declare module './round-log.js' {
  interface RoundLog {
    /** @deprecated */ take: this['reserveRound'];
    /** @deprecated */ begun: this['isInitialized'];
    /** @deprecated */ begin: this['initialize'];
  }
}
aliasMembers(RoundLog, { take: 'reserveRound', begun: 'isInitialized', begin: 'initialize' });

declare module './settings-check.js' {
  interface SettingsCheck {
    /** @deprecated */ merged: this['withDefaults'];
    /** @deprecated */ ordered: this['checkRange'];
  }
}
aliasMembers(SettingsCheck, { merged: 'withDefaults', ordered: 'checkRange' });

declare module './state-transfer/state-transfers.js' {
  interface StateReceiver {
    /** @deprecated */ part: this['receivePart'];
  }
  interface StateSender {
    /** @deprecated */ next: this['sendNextPart'];
    /** @deprecated */ help: this['sendSnapshot'];
  }
  interface StateTransfers {
    /** @deprecated */ part: this['receivePart'];
    /** @deprecated */ nextPart: this['sendNextPart'];
    /** @deprecated */ help: this['sendSnapshot'];
  }
}
aliasMembers(StateReceiver, { part: 'receivePart' });
aliasMembers(StateSender, { next: 'sendNextPart', help: 'sendSnapshot' });
aliasMembers(StateTransfers, { part: 'receivePart', nextPart: 'sendNextPart', help: 'sendSnapshot' });

declare module './stop-errors.js' {
  interface StopErrors {
    /** @deprecated */ gone: this['unresolvable'];
  }
}
aliasMembers(StopErrors, { gone: 'unresolvable' });

declare module './enrolment/voter-admission.js' {
  interface VoterAdmission {
    /** @deprecated */ listedIn: this['enrolInConfiguration'];
    /** @deprecated */ used: this['onPromiseOrVote'];
  }
}
aliasMembers(VoterAdmission, { listedIn: 'enrolInConfiguration', used: 'onPromiseOrVote' });
