/** Exports that only Synod's own packages use. */

export type { ActorDecorator } from '../actor/actor.js';
export { isNodeName } from '../actor/address.js';
export { captureContext, inSubscriberContext, runDetached } from '../actor/async-context.js';
export { awaitWork } from '../actor/await-work.js';
export { schedulerOn } from '../actor/monotonic-scheduler.js';
export { extended } from '../actor/role.js';
export { ClusterWait, type MethodSignature } from '../api/cluster-wait.js';
export type { CompositePart } from '../api/composite-part.js';
export type { ClosedNodeStatus } from '../api/node-status.js';
export { SERVICE } from '../api/service.js';
export { THREADS, type ThreadPort, type Threads } from '../api/thread-port.js';
export { ADMIN_ADDRESS } from '../cluster/carriers/node-metadata-exchange.js';
export { ballotName, ballotOf, beginOf, compareSteps, eraOf, sameStep, stepField } from '../consensus/ballot.js';
export { callDeadline } from '../consensus/call-options.js';
export { abortedError, checkSignal, onAbort } from '../consensus/calls/abort-signal.js';
export { failedOutcome, withinBytes } from '../consensus/calls/call-messages.js';
export { LIFECYCLE_HOOKS, possibleProbe } from '../consensus/calls/probes.js';
export { clockNow, isFresh, type RemoteClock, remoteDeadline } from '../consensus/calls/remote-deadline.js';
export {
  checkOf,
  ExecutionError,
  formatOfUpgrade,
  initialChunksOf,
  isReplicatedValue,
  upgradePayloads,
} from '../consensus/command-executor.js';
export { type SupportedFormat, supportedFormatWire, UpgradingAdmission } from '../consensus/enrolment/upgrading-admission.js';
export { type DigestMessage, ExecutionDigests } from '../consensus/execution-digests.js';
export { lowerMedian } from '../consensus/log-clock.js';
export { placeOfLog } from '../consensus/log-executor.js';
export { refuseFastVote, refuseUnguardedFastVotes } from '../consensus/multi-paxos/acceptor/refuse-fast-vote.js';
export { defineInjectedStrategy } from '../consensus/multi-paxos/leader/injected-strategies.js';
export type { ResumeLearnerFeed } from '../consensus/multi-paxos/messages/acceptor.js';
export { extendedMessage } from '../consensus/multi-paxos/messages/any-role.js';
export type { CatchUpResponse, Decided } from '../consensus/multi-paxos/messages/learner.js';
export { formatSlotEntries } from '../consensus/multi-paxos/messages/transcript-templates.js';
export { type AcceptorLogDump, readAcceptorLog } from '../consensus/multi-paxos/offline/acceptor-log-dump.js';
export { productParts, productProtocol } from '../consensus/multi-paxos/product-options.js';
export { withBuiltInRoles } from '../consensus/multi-paxos/relays.js';
export { LossDetector, transferAllowanceMs } from '../consensus/multi-paxos/shared/loss-detector.js';
export { type ProgramQuorums, ruleKey, type VotersAndRule, votersOf } from '../consensus/multi-paxos/shared/protocol-switch.js';
export { ReplicaProbes } from '../consensus/multi-paxos/shared/replica-probes.js';
export { needRoles, protocolPart, refuseDeadlines } from '../consensus/protocol-part-builder.js';
export { RULES } from '../consensus/quorums/built-in-rules.js';
export { groupQuorums, namedRule, nameOf, ruleOf, ruleReference } from '../consensus/quorums/rule-serialization.js';
export { describeGap } from '../consensus/quorums/validation-helpers.js';
export { shown } from '../consensus/settings-check.js';
export { recordOf, unknownRecord } from '../consensus/storage-records.js';
export { acceptorCheckpoint, recoverAcceptor } from '../consensus/synod/acceptor/acceptor-log.js';
export { AcceptorRules } from '../consensus/synod/acceptor/acceptor-rules.js';
export { finishing } from '../consensus/synod/client/proposer-selector.js';
export type { BackOffTimer, ClientMessage, Learn, Propose, RetryTimer, WatchDecision } from '../consensus/synod/messages.js';
export { checkedCodec, fitted, TIMES as SYNOD_DURATION_OPTIONS, withDefaults as synodOptions } from '../consensus/synod/options.js';
export { type OwningBallots, owningBallots } from '../consensus/synod/proposer/ballot-allocator.js';
export { entryOf } from '../consensus/synod/trace-helpers.js';
export { describeTraceValue, synodPhrases } from '../consensus/synod/transcript-templates.js';
export { tracesAt, tracesEntries } from '../consensus/trace-events.js';
export { brandClass } from '../duplicate-package-support.js';
export { type BackupCipher, decryptStates } from '../encoding/backup-encryption.js';
export { decodeBackup, isEncryptedBackup } from '../encoding/backup-reader.js';
export { type BackupPart, encodeBackup, FILE_HEADER_BYTES as BACKUP_HEADER_BYTES } from '../encoding/backup-writer.js';
export { sameBytes } from '../encoding/byte-reader-writer.js';
export { crc32 } from '../encoding/crc32.js';
export { digestBytes, digestText, extendDigest } from '../encoding/digest.js';
export { PluginCodec } from '../encoding/plugin-codec.js';
export { MemoryBudget } from '../memory/memory-budget.js';
export { NativeMemory } from '../memory/native-memory.js';
export { systemMemoryBytes } from '../memory/system-memory.js';
export { programStateReporter } from '../node/program-probation.js';
export { startClient } from '../node/start-client.js';
export { areOfSameCluster, type BackupExtent, backupExtentOf } from '../operations/backup/backup-extent.js';
export { backupChunks } from '../operations/backup/stream-backup-chunks.js';
export { DURATION_BOUNDS } from '../operations/monitoring/duration-histogram.js';
export type { IfHint } from '../replicated/compiler-hints.js';
export { closableIterator } from '../replication/closable-iterator.js';
export { contextOf } from '../replication/command-context.js';
export { surplusStates } from '../replication/divergence/saved-state-retention.js';
export { sameDraft } from '../replication/drafts/draft-encoding.js';
export { IdempotencyTable, KEY_RECORD_BYTES, sizeOfKeyRecord } from '../replication/idempotency/idempotency-table.js';
export {
  canonicalText,
  checkIdempotencyKey,
  IDEMPOTENCY_DEFAULTS,
  keyReusedError,
  MAX_IDEMPOTENCY_RETENTION_MS,
  withKeyedRefusals,
} from '../replication/idempotency/key-rules.js';
export { COMPLETE_CHECKSUM_FORMAT, CONFIRMED_FORMAT, SCRIPT_REPLIES_FORMAT, sameEntry, sizeOfEntry } from '../replication/log/entry.js';
export type { QuorumRule } from '../replication/log/membership.js';
export { type FieldPath, fieldPathsOf, newFieldPaths, parentOf } from '../replication/new-fields.js';
export { BuiltInAccess } from '../replication/values/built-in-access.js';
export { isPlainObject, problemOf } from '../replication/values/data-types.js';
export { convertForDeepEqual } from '../replication/values/deep-equal-support.js';
export { InheritedMembers } from '../replication/values/inherited-members.js';
export { ignoreUnhandledLateErrors, lateErrors } from '../replication/values/late-errors.js';
export { withLegacyTypes } from '../replication/values/legacy-types.js';
export type { CallHint, NonDataHint } from '../replication/values/non-data-hint.js';
export { inThisRealm } from '../replication/values/other-realms.js';
export { plainData } from '../replication/values/plain-data-codec.js';
export { pathTo, stepTo } from '../replication/values/property-paths.js';
export { mutatorsOf } from '../replication/values/read-only-methods.js';
export { isTemporal } from '../replication/values/temporal-values.js';
export { losslessData } from '../replication/values/value-codecs.js';
export { checkKnown } from '../replication/versioned-machine.js';
export type { GaugeSet, SavingGauges, SynodProposerGauges, VoterGauges } from '../status/built-in-gauges.js';
export type { ClosedGroupStatus, ClosedGroups, ProtocolStatus } from '../status/closed-status.js';
export type { LeaderGauges, LearnerGauges } from '../status/log-gauges.js';
export type { SplitStatus } from '../status/replica-health.js';
export { reportedGauges, SAVING_GAUGES } from '../status/reported-gauges.js';
export { CIPHER } from '../storage/cipher-key.js';
export { DATA_DIRECTORY } from '../storage/data-directory.js';
export { HAS_ROOM, IS_OPTIONAL } from '../storage/has-room-key.js';
export { IS_NEW } from '../storage/is-new-key.js';
export { retryIfBlocked, retryIfBlockedSync } from '../storage/retry-if-blocked.js';
export { blockBytes } from '../storage/statfs-block-size.js';
export { withLastRecords } from '../storage/with-last-records.js';
export { runGroups } from '../threads/worker-runtime.js';
export { phrase } from '../tracing/message-templates.js';
export { transcriptOf } from '../tracing/transcript.js';
export { ENVIRONMENT } from '../transport/environment-token.js';
export { fitLimits } from '../transport/fit-limits.js';
export { OPEN_ACCESS, type OpenAccess } from '../transport/open-access.js';
export { SECRETS } from '../transport/secrets-key.js';
export { SCOPE } from '../wiring/container-scope.js';
export { EXTRA_SNAPSHOT_PAUSE, STATE_MACHINES, SUSPENDED_TIME, type SuspendedTime } from '../wiring/injection-tokens.js';
export { withNodeRetry } from '../wiring/node-timeouts.js';
export { checkOwnDirectory, createDurableDirectory, otherSpellingOf, syncDirectory } from '../wiring/state-directories.js';
export { wrapProtocol } from '../wiring/wrap-protocol.js';
