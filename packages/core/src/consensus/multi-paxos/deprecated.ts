/** The former names of exports and of their members. They keep released programs working. Only `index.ts` imports this file. */

import { aliasMembers } from '../../member-aliases.js';
import { Replica } from '../../replication/replica.js';
import { DependentGroups } from '../membership/dependent-groups.js';
import { VotingEligibility } from '../membership/voting-eligibility.js';
import { GrantedLease } from './acceptor/granted-lease.js';
import { LogVotingEligibility } from './acceptor/log-voting-eligibility.js';
import { VotedLog } from './acceptor/voted-log.js';
import { VotingState } from './acceptor/voting-state.js';
import { LogTruncationPolicy } from './leader/log-truncation-policy.js';
import { Commander } from './leader/phase-2/commander.js';
import { CatchUpClient } from './learner/catch-up/catch-up-client.js';
import { CatchUpServer } from './learner/catch-up/catch-up-server.js';
import { HealthContext } from './learner/health/health-context.js';
import { LearnerComponents } from './learner/learner-components.js';
import { CheckpointScheduler } from './learner/snapshots/checkpoint-scheduler.js';
import { InitialStateClient } from './learner/versions/initial-state-client.js';
import { ClientSession } from './proposer/client-session.js';
import { LeaderHint } from './proposer/leader-hint.js';
import { DiskHeadroom } from './shared/disk-headroom.js';
import { MembershipView } from './shared/membership-view.js';

export {
  /** @deprecated Use `JointQuorum`. */
  JointQuorum as Electorate,
} from '../membership/joint-quorum.js';
export {
  /** @deprecated Use `VotingState`. */
  VotingState as Voting,
} from './acceptor/voting-state.js';
export type {
  /** @deprecated Use `Phase2Context`. */
  Phase2Context as Reigning,
} from './leader/phase-2/phase-2-context.js';
export {
  /** @deprecated Use `defineStrategy`. */
  defineStrategy as way,
  /** @deprecated Use `LeaderStrategies`. */
  type LeaderStrategies as LeaderWays,
} from './leader/strategies.js';
export type {
  /** @deprecated Use `AcceptorAdmitted`. */
  AcceptorAdmitted as Admitted,
  /** @deprecated Use `BatchStatus`. */
  BatchStatus as Stance,
  /** @deprecated Use `BatchStatusRequest`. */
  BatchStatusRequest as AskStance,
  /** @deprecated Use `BatchStatusResponse`. */
  BatchStatusResponse as StanceIs,
  /** @deprecated Use `CallsSettled`. */
  CallsSettled as Settled,
  /** @deprecated Use `CatchUpRequest`. */
  CatchUpRequest as CatchUp,
  /** @deprecated Use `CatchUpResponse`. */
  CatchUpResponse as CaughtUp,
  /** @deprecated Use `ChangeFeedTimer`. */
  ChangeFeedTimer as FollowTimer,
  /** @deprecated Use `ChangePageChunk`. */
  ChangePageChunk as Executed,
  /** @deprecated Use `ChangePageRead`. */
  ChangePageRead as ChangesRead,
  /** @deprecated Use `ChangePageRequest`. */
  ChangePageRequest as ExecutedRequest,
  /** @deprecated Use `CommitAnnouncementTimer`. */
  CommitAnnouncementTimer as CommitTimer,
  /** @deprecated Use `ComparisonStateRequest`. */
  ComparisonStateRequest as StateToCompare,
  /** @deprecated Use `ContinueExecution`. */
  ContinueExecution as Proceed,
  /** @deprecated Use `DeadlineMissed`. */
  DeadlineMissed as LateAt,
  /** @deprecated Use `DigestMismatch`. */
  DigestMismatch as AnsweredAlone,
  /** @deprecated Use `DigestMismatch`. */
  DigestMismatch as Contradicted,
  /** @deprecated Use `DiskFull`. */
  DiskFull as NoRoom,
  /** @deprecated Use `DivergenceRecorded`. */
  DivergenceRecorded as WentAstray,
  /** @deprecated Use `DivergenceTimer`. */
  DivergenceTimer as DoubtTimer,
  /** @deprecated Use `EndQuiescence`. */
  EndQuiescence as Wake,
  /** @deprecated Use `FeedTimer`. */
  FeedTimer as HandTimer,
  /** @deprecated Use `FlushProposals`. */
  FlushProposals as Flush,
  /** @deprecated Use `FormatStatus`. */
  FormatStatus as FormatIs,
  /** @deprecated Use `FragmentDurable`. */
  FragmentDurable as FragmentKept,
  /** @deprecated Use `HeartbeatAck`. */
  HeartbeatAck as Heard,
  /** @deprecated Use `JoinTimer`. */
  JoinTimer as NewcomerTimer,
  /** @deprecated Use `LeaderHeartbeat`. */
  LeaderHeartbeat as Leading,
  /** @deprecated Use `LeaderRedirect`. */
  LeaderRedirect as LeaderIs,
  /** @deprecated Use `LeaderTimeInOffice`. */
  LeaderTimeInOffice as ReignIs,
  /** @deprecated Use `LeaderTimeInOffice`. */
  LeaderTimeInOffice as LeaderClock,
  /** @deprecated Use `LearnerStateRequest`. */
  LearnerStateRequest as Locate,
  /** @deprecated Use `LeaseRelease`. */
  LeaseRelease as EndLease,
  /** @deprecated Use `LeaseRequest`. */
  LeaseRequest as AskLease,
  /** @deprecated Use `LegacyAcceptRejected`. */
  LegacyAcceptRejected as Truncated,
  /** @deprecated Use `LingerTimer`. */
  LingerTimer as GatherTimer,
  /** @deprecated Use `LogEndRequest`. */
  LogEndRequest as AskEnd,
  /** @deprecated Use `LogEndResponse`. */
  LogEndResponse as EndIs,
  /** @deprecated Use `LogRecovered`. */
  LogRecovered as Found,
  /** @deprecated Use `LogTimeEstimateReport`. */
  LogTimeEstimateReport as TimeReckoned,
  /** @deprecated Use `LogTimeSourceVote`. */
  LogTimeSourceVote as TimeSource,
  /** @deprecated Use `LogTimeTickTimer`. */
  LogTimeTickTimer as TickTimer,
  /** @deprecated Use `LongPollTimer`. */
  LongPollTimer as NothingTimer,
  /** @deprecated Use `MemberChangeRequest`. */
  MemberChangeRequest as MembersWish,
  /** @deprecated Use `MemberChangeSet`. */
  MemberChangeSet as Changes,
  /** @deprecated Use `MemberChangeStatus`. */
  MemberChangeStatus as MembersAre,
  /** @deprecated Use `MemberChangeUpdate`. */
  MemberChangeUpdate as ChangeTold,
  /** @deprecated Use `MemberRoles`. */
  MemberRoles as RolesOf,
  /** @deprecated Use `MembershipUpdate`. */
  MembershipUpdate as Members,
  /** @deprecated Use `NewLeaderCommitIndex`. */
  NewLeaderCommitIndex as LeaderChose,
  /** @deprecated Use `NewLeaderCommitIndex`. */
  NewLeaderCommitIndex as OtherLeaderCommit,
  /** @deprecated Use `NextDeadlineReport`. */
  NextDeadlineReport as TickRequest,
  /** @deprecated Use `NextDeadlineReport`. */
  NextDeadlineReport as WantsTick,
  /** @deprecated Use `NodeInfoRequest`. */
  NodeInfoRequest as AskNode,
  /** @deprecated Use `NodeInfoResponse`. */
  NodeInfoResponse as TellNode,
  /** @deprecated Use `NonMemberAvailable`. */
  NonMemberAvailable as Newcomer,
  /** @deprecated Use `NonMemberAvailable`. */
  NonMemberAvailable as JoinAnnouncement,
  /** @deprecated Use `NoopFillRequest`. */
  NoopFillRequest as ExtendLog,
  /** @deprecated Use `PeerExecutedBatch`. */
  PeerExecutedBatch as BatchExecuted,
  /** @deprecated Use `PeerExecutedBatch`. */
  PeerExecutedBatch as HasExecuted,
  /** @deprecated Use `PrepareRetryTimer`. */
  PrepareRetryTimer as ScoutTimer,
  /** @deprecated Use `PreVote`. */
  PreVote as Probe,
  /** @deprecated Use `PreVoteResponse`. */
  PreVoteResponse as Probed,
  /** @deprecated Use `PreVoteResponse`. */
  PreVoteResponse as PreVoteAnswer,
  /** @deprecated Use `ProgressReport`. */
  ProgressReport as Progress,
  /** @deprecated Use `ProgressReportRequest`. */
  ProgressReportRequest as ProgressRequest,
  /** @deprecated Use `ProgressReportRequest`. */
  ProgressReportRequest as HowFar,
  /** @deprecated Use `ProgressReportTimer`. */
  ProgressReportTimer as ReportTimer,
  /** @deprecated Use `ProxyReadRequest`. */
  ProxyReadRequest as ReadFor,
  /** @deprecated Use `QueryResults`. */
  QueryResults as Answers,
  /** @deprecated Use `QuorumReadConfirmation`. */
  QuorumReadConfirmation as ToldByQuorum,
  /** @deprecated Use `ReadIndexRequest`. */
  ReadIndexRequest as Read,
  /** @deprecated Use `ReadStateFragment`. */
  ReadStateFragment as ReadOn,
  /** @deprecated Use `ReconfigurationSnapshotRequest`. */
  ReconfigurationSnapshotRequest as SaveSnapshotRequest,
  /** @deprecated Use `ReconfigurationSnapshotRequest`. */
  ReconfigurationSnapshotRequest as SaveBelow,
  /** @deprecated Use `ResumeLearnerFeed`. */
  ResumeLearnerFeed as Resume,
  /** @deprecated Use `RetryUnknownCall`. */
  RetryUnknownCall as Retry,
  /** @deprecated Use `SendNextFragment`. */
  SendNextFragment as SendAhead,
  /** @deprecated Use `SettleCalls`. */
  SettleCalls as Tell,
  /** @deprecated Use `SkipThrowingCommandsRequest`. */
  SkipThrowingCommandsRequest as SkipCommandsRequest,
  /** @deprecated Use `SkipThrowingCommandsRequest`. */
  SkipThrowingCommandsRequest as PassOver,
  /** @deprecated Use `SnapshotIdleTimer`. */
  SnapshotIdleTimer as LetGoTimer,
  /** @deprecated Use `SnapshotSaved`. */
  SnapshotSaved as Saved,
  /** @deprecated Use `SnapshotSizeOrGone`. */
  SnapshotSizeOrGone as SnapshotSize,
  /** @deprecated Use `SnapshotWindow`. */
  SnapshotWindow as SnapshotAhead,
  /** @deprecated Use `SpareAcceptorFlushTimer`. */
  SpareAcceptorFlushTimer as SpareTimer,
  /** @deprecated Use `StateFragmentRead`. */
  StateFragmentRead as ReadSoFar,
  /** @deprecated Use `SubmitQueries`. */
  SubmitQueries as Ask,
  /** @deprecated Use `SuspectedLearnerResumed`. */
  SuspectedLearnerResumed as LearnerContinues,
  /** @deprecated Use `SuspectedLearnerResumed`. */
  SuspectedLearnerResumed as GoesOn,
  /** @deprecated Use `ThrottleForSnapshotTransfer`. */
  ThrottleForSnapshotTransfer as ThrottleRequest,
  /** @deprecated Use `ThrottleForSnapshotTransfer`. */
  ThrottleForSnapshotTransfer as Slower,
  /** @deprecated Use `ThrowReport`. */
  ThrowReport as ThrowsAt,
  /** @deprecated Use `ThrowReportTimer`. */
  ThrowReportTimer as ThrowsTimer,
  /** @deprecated Use `TimeoutNow`. */
  TimeoutNow as TakeOver,
  /** @deprecated Use `TimeoutNow`. */
  TimeoutNow as CampaignNow,
  /** @deprecated Use `VersionAnnouncementTimer`. */
  VersionAnnouncementTimer as VersionTimer,
  /** @deprecated Use `VersionSupported`. */
  VersionSupported as CanExecute,
  /** @deprecated Use `VotedEndAtShutdown`. */
  VotedEndAtShutdown as VotedEnd,
  /** @deprecated Use `VotedTimeRequest`. */
  VotedTimeRequest as AskTime,
  /** @deprecated Use `VotedTimeResponse`. */
  VotedTimeResponse as TimeVoted,
  /** @deprecated Use `WriteSkipMark`. */
  WriteSkipMark as CancelBatch,
} from './messages.js';
export {
  /** @deprecated Use `AcceptorLogDump`. */
  type AcceptorLogDump as LeftLog,
  /** @deprecated Use `readAcceptorLog`. */
  readAcceptorLog as readLeftLog,
} from './offline/acceptor-log-dump.js';
export type {
  /** @deprecated Use `RoleExtension`. */
  RoleExtension as Besides,
} from './protocol-variant.js';
export {
  /** @deprecated Use `MembershipView`. */
  MembershipView as Roster,
} from './shared/membership-view.js';

declare module './learner/catch-up/catch-up-server.js' {
  interface CatchUpServer {
    /** @deprecated */ allow: this['updateSendWindow'];
    /** @deprecated */ letGo: this['releaseIdle'];
    /** @deprecated */ breakOff: this['abortTransfers'];
    /** @deprecated */ slowDown: this['throttleLeaders'];
    /** @deprecated */ sendAhead: this['onSendNextFragment'];
  }
}
aliasMembers(CatchUpServer, {
  allow: 'updateSendWindow',
  letGo: 'releaseIdle',
  breakOff: 'abortTransfers',
  slowDown: 'throttleLeaders',
  sendAhead: 'onSendNextFragment',
});

declare module './learner/catch-up/catch-up-client.js' {
  interface CatchUpClient {
    /** @deprecated */ snapshotSize: this['onSnapshotSizeOrGone'];
  }
}
aliasMembers(CatchUpClient, { snapshotSize: 'onSnapshotSizeOrGone' });

declare module './learner/snapshots/checkpoint-scheduler.js' {
  interface CheckpointScheduler {
    /** @deprecated */ written: this['onCheckpointDurable'];
  }
}
aliasMembers(CheckpointScheduler, { written: 'onCheckpointDurable' });

declare module './learner/versions/initial-state-client.js' {
  interface InitialStateClient {
    /** @deprecated */ onTimer: this['onInitialStateRetryTimer'];
  }
}
aliasMembers(InitialStateClient, { onTimer: 'onInitialStateRetryTimer' });

declare module './learner/learner-components.js' {
  interface LearnerComponents {
    /** @deprecated */ readonly donor: this['catchUpServer'];
    /** @deprecated */ readonly roster: this['membershipView'];
  }
}
aliasMembers(LearnerComponents, { donor: 'catchUpServer', roster: 'membershipView' });

declare module './learner/health/health-context.js' {
  interface HealthContext {
    /** @deprecated */ readonly roster: this['membershipView'];
  }
}
aliasMembers(HealthContext, { roster: 'membershipView' });

declare module './proposer/client-session.js' {
  interface ClientSession {
    /** @deprecated */ gatherTimer: this['onLingerTimer'];
    /** @deprecated */ lateAt: this['onDeadlineMissed'];
    /** @deprecated */ reignIs: this['onLeaderClock'];
    /** @deprecated */ busy: this['onLeaderBusy'];
    /** @deprecated */ noRoom: this['onDiskFull'];
    /** @deprecated */ sendAgain: this['resendOverdue'];
  }
}
aliasMembers(ClientSession, {
  gatherTimer: 'onLingerTimer',
  lateAt: 'onDeadlineMissed',
  reignIs: 'onLeaderClock',
  busy: 'onLeaderBusy',
  noRoom: 'onDiskFull',
  sendAgain: 'resendOverdue',
});

declare module './leader/phase-2/commander.js' {
  interface Commander {
    /** @deprecated */ sent: this['markResent'];
  }
}
aliasMembers(Commander, { sent: 'markResent' });

declare module '../membership/dependent-groups.js' {
  interface DependentGroups {
    /** @deprecated */ tell: this['forwardMembership'];
    /** @deprecated */ haveTakenStates: this['haveMigrated'];
    /** @deprecated */ after: this['groupsAfter'];
    /** @deprecated */ refuse: this['refusalReason'];
    /** @deprecated */ answered: this['onMigrationReply'];
  }
}
aliasMembers(DependentGroups, {
  tell: 'forwardMembership',
  haveTakenStates: 'haveMigrated',
  after: 'groupsAfter',
  refuse: 'refusalReason',
  answered: 'onMigrationReply',
});

declare module './shared/disk-headroom.js' {
  interface DiskHeadroom {
    /** @deprecated */ isShort: this['isLow'];
  }
}
aliasMembers(DiskHeadroom, { isShort: 'isLow' });

declare module './acceptor/granted-lease.js' {
  interface GrantedLease {
    /** @deprecated */ bars: this['blocks'];
  }
}
aliasMembers(GrantedLease, { bars: 'blocks' });

declare module './proposer/leader-hint.js' {
  interface LeaderHint {
    /** @deprecated */ believed: this['presumedLeader'];
    /** @deprecated */ patience: this['timeoutMs'];
    /** @deprecated */ silent: this['unresponsiveLeader'];
    /** @deprecated */ through: this['relay'];
    /** @deprecated */ told: this['onHint'];
    /** @deprecated */ answered: this['recordResponse'];
    /** @deprecated */ doubt: this['suspectLeader'];
  }
}
aliasMembers(LeaderHint, {
  believed: 'presumedLeader',
  patience: 'timeoutMs',
  silent: 'unresponsiveLeader',
  through: 'relay',
  told: 'onHint',
  answered: 'recordResponse',
  doubt: 'suspectLeader',
});

declare module './leader/log-truncation-policy.js' {
  interface LogTruncationPolicy {
    /** @deprecated */ judgeBy: this['setLearners'];
    /** @deprecated */ forgetTail: this['truncateTail'];
  }
}
aliasMembers(LogTruncationPolicy, { judgeBy: 'setLearners', forgetTail: 'truncateTail' });

declare module './acceptor/log-voting-eligibility.js' {
  interface LogVotingEligibility {
    /** @deprecated */ tell: this['sendMembership'];
  }
}
aliasMembers(LogVotingEligibility, { tell: 'sendMembership' });

declare module './shared/membership-view.js' {
  interface MembershipView {
    /** @deprecated */ ask: this['sendWithMembership'];
    /** @deprecated */ checked: this['validatedVoters'];
    /** @deprecated */ runs: this['runsRole'];
    /** @deprecated */ began: this['initialFingerprint'];
    /** @deprecated */ underWay: this['pendingChange'];
    /** @deprecated */ tellFollowers: this['linkDependentGroups'];
    /** @deprecated */ spread: this['shareMembership'];
    /** @deprecated */ cameLater: this['joinedLater'];
    /** @deprecated */ asked: this['requestTargets'];
    /** @deprecated */ holders: this['catchUpSources'];
    /** @deprecated */ seating: this['preferredLeaders'];
  }
}
aliasMembers(MembershipView, {
  ask: 'sendWithMembership',
  checked: 'validatedVoters',
  runs: 'runsRole',
  began: 'initialFingerprint',
  underWay: 'pendingChange',
  tellFollowers: 'linkDependentGroups',
  spread: 'shareMembership',
  cameLater: 'joinedLater',
  asked: 'requestTargets',
  holders: 'catchUpSources',
  seating: 'preferredLeaders',
});

declare module './acceptor/voted-log.js' {
  interface VotedLog {
    /** @deprecated */ noveltyOf: this['compareVotes'];
    /** @deprecated */ piecesFrom: this['chunksFrom'];
  }
}
aliasMembers(VotedLog, { noveltyOf: 'compareVotes', piecesFrom: 'chunksFrom' });

declare module '../membership/voting-eligibility.js' {
  interface VotingEligibility {
    /** @deprecated */ at: this['eligibilityAt'];
    /** @deprecated */ enter: this['enrolInConfigurations'];
  }
}
aliasMembers(VotingEligibility, { at: 'eligibilityAt', enter: 'enrolInConfigurations' });

declare module './acceptor/voting-state.js' {
  interface VotingState {
    /** @deprecated */ rest: this['persistIdleCommit'];
    /** @deprecated */ follow: this['adoptCommit'];
    /** @deprecated */ saved: this['onSnapshotSaved'];
    /** @deprecated */ ignore: this['traceIgnored'];
    /** @deprecated */ show: this['registerGauges'];
  }
}
aliasMembers(VotingState, {
  rest: 'persistIdleCommit',
  follow: 'adoptCommit',
  saved: 'onSnapshotSaved',
  ignore: 'traceIgnored',
  show: 'registerGauges',
});

declare module '../../replication/replica.js' {
  interface Replica {
    /** @deprecated */ takeAnswers: this['takeResultDigests'];
    /** @deprecated */ repeated: this['prepareReplay'];
    /** @deprecated */ isCopied: this['isCheapToCopy'];
    /** @deprecated */ likenessTo: this['compareWith'];
    /** @deprecated */ remembered: this['metadata'];
    /** @deprecated */ isToldTime: this['acceptsLogTime'];
    /** @deprecated */ asItIs: this['snapshotOfLiveState'];
    /** @deprecated */ syncing: this['checkpointSync'];
    /** @deprecated */ saved: this['onCheckpointDurable'];
    /** @deprecated */ forgetMembers: this['clearMembership'];
    /** @deprecated */ passedOverBy: this['skippedBy'];
    /** @deprecated */ hasBegun: this['hasExecutedBarrier'];
  }
}
aliasMembers(Replica, {
  takeAnswers: 'takeResultDigests',
  repeated: 'prepareReplay',
  isCopied: 'isCheapToCopy',
  likenessTo: 'compareWith',
  remembered: 'metadata',
  isToldTime: 'acceptsLogTime',
  asItIs: 'snapshotOfLiveState',
  syncing: 'checkpointSync',
  saved: 'onCheckpointDurable',
  forgetMembers: 'clearMembership',
  passedOverBy: 'skippedBy',
  hasBegun: 'hasExecutedBarrier',
});
