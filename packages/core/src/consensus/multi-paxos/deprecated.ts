/** The former names of exports. They keep existing programs working. Only `index.ts` imports this file. */

export {
  /** @deprecated Use `JointQuorum`. */
  JointQuorum as Electorate,
} from '../membership/joint-quorum.js';
export {
  /** @deprecated Use `AcceptorLogDump`. */
  type AcceptorLogDump as LeftLog,
  /** @deprecated Use `readAcceptorLog`. */
  readAcceptorLog as readLeftLog,
} from './acceptor/acceptor-log-dump.js';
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
export {
  /** @deprecated Use `MembershipView`. */
  MembershipView as Roster,
} from './members/membership-view.js';
export type {
  /** @deprecated Use `BatchExecuted`. */
  BatchExecuted as HasExecuted,
  /** @deprecated Use `BatchStatus`. */
  BatchStatus as Stance,
  /** @deprecated Use `BatchStatusRequest`. */
  BatchStatusRequest as AskStance,
  /** @deprecated Use `BatchStatusResponse`. */
  BatchStatusResponse as StanceIs,
  /** @deprecated Use `CallsSettled`. */
  CallsSettled as Settled,
  /** @deprecated Use `CampaignNow`. */
  CampaignNow as TakeOver,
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
  /** @deprecated Use `FormatStatus`. */
  FormatStatus as FormatIs,
  /** @deprecated Use `FragmentDurable`. */
  FragmentDurable as FragmentKept,
  /** @deprecated Use `HeartbeatAck`. */
  HeartbeatAck as Heard,
  /** @deprecated Use `JoinAnnouncement`. */
  JoinAnnouncement as Newcomer,
  /** @deprecated Use `JoinTimer`. */
  JoinTimer as NewcomerTimer,
  /** @deprecated Use `LeaderClock`. */
  LeaderClock as ReignIs,
  /** @deprecated Use `LeaderHeartbeat`. */
  LeaderHeartbeat as Leading,
  /** @deprecated Use `LeaderRedirect`. */
  LeaderRedirect as LeaderIs,
  /** @deprecated Use `LearnerContinues`. */
  LearnerContinues as GoesOn,
  /** @deprecated Use `LearnerStateRequest`. */
  LearnerStateRequest as Locate,
  /** @deprecated Use `LeaseRelease`. */
  LeaseRelease as EndLease,
  /** @deprecated Use `LeaseRequest`. */
  LeaseRequest as AskLease,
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
  /** @deprecated Use `LongPollTimer`. */
  LongPollTimer as NothingTimer,
  /** @deprecated Use `MemberChangeRequest`. */
  MemberChangeRequest as MembersWish,
  /** @deprecated Use `MemberChangeStatus`. */
  MemberChangeStatus as MembersAre,
  /** @deprecated Use `MemberChangeUpdate`. */
  MemberChangeUpdate as ChangeTold,
  /** @deprecated Use `NodeInfoRequest`. */
  NodeInfoRequest as AskNode,
  /** @deprecated Use `NodeInfoResponse`. */
  NodeInfoResponse as TellNode,
  /** @deprecated Use `PreVote`. */
  PreVote as Probe,
  /** @deprecated Use `PreVoteResponse`. */
  PreVoteResponse as Probed,
  /** @deprecated Use `PreVoteResponse`. */
  PreVoteResponse as PreVoteAnswer,
  /** @deprecated Use `ProgressRequest`. */
  ProgressRequest as HowFar,
  /** @deprecated Use `ProxyReadRequest`. */
  ProxyReadRequest as ReadFor,
  /** @deprecated Use `QueryResults`. */
  QueryResults as Answers,
  /** @deprecated Use `ReadStateFragment`. */
  ReadStateFragment as ReadOn,
  /** @deprecated Use `ResumeFeed`. */
  ResumeFeed as Resume,
  /** @deprecated Use `SaveSnapshotRequest`. */
  SaveSnapshotRequest as SaveBelow,
  /** @deprecated Use `SettleCalls`. */
  SettleCalls as Tell,
  /** @deprecated Use `SkipCommandsRequest`. */
  SkipCommandsRequest as PassOver,
  /** @deprecated Use `SnapshotIdleTimer`. */
  SnapshotIdleTimer as LetGoTimer,
  /** @deprecated Use `SnapshotSaved`. */
  SnapshotSaved as Saved,
  /** @deprecated Use `SnapshotWindow`. */
  SnapshotWindow as SnapshotAhead,
  /** @deprecated Use `StateFragmentRead`. */
  StateFragmentRead as ReadSoFar,
  /** @deprecated Use `SubmitQueries`. */
  SubmitQueries as Ask,
  /** @deprecated Use `ThrottleRequest`. */
  ThrottleRequest as Slower,
  /** @deprecated Use `ThrowReport`. */
  ThrowReport as ThrowsAt,
  /** @deprecated Use `ThrowReportTimer`. */
  ThrowReportTimer as ThrowsTimer,
  /** @deprecated Use `TickRequest`. */
  TickRequest as WantsTick,
  /** @deprecated Use `VersionSupported`. */
  VersionSupported as CanExecute,
  /** @deprecated Use `VotedTimeRequest`. */
  VotedTimeRequest as AskTime,
  /** @deprecated Use `VotedTimeResponse`. */
  VotedTimeResponse as TimeVoted,
} from './messages.js';
export type {
  /** @deprecated Use `RoleExtension`. */
  RoleExtension as Besides,
} from './protocol-variant.js';
