/** A test that fails with a planted bug. */
export interface DirectedTest {
  readonly mutant: string;
  /** The path of the test file, relative to `test`. */
  readonly file: string;
  /** A part of the test's title. */
  readonly title: string;
}

const LOG = 'core/consensus/multi-paxos';
const FOUNDING = 'core/cluster/identity/founding-guard.slow.test.ts';
const INIT = 'core/cluster/identity/init.slow.test.ts';
const AUTO_JOIN = 'core/node/auto-join.slow.test.ts';
const WHY = 'operator/command/why.slow.test.ts';
const LEASE_RULES = 'durable-actors/claims/lease-rules.test.ts';
const CLAIM_RULES = 'durable-actors/store/claim-rules.test.ts';
const BAD_BUILDS = 'simulation/bad-builds.slow.test.ts';
const DEPLOYS = 'simulation/deploy-histories.slow.test.ts';
const DRAFTS = `${LOG}/drafts/drafts.slow.test.ts`;
const DRAFT_CHAIN = 'core/replication/drafts/draft-chain.test.ts';
const DAMAGED_FILES = 'durable-actors/store/damaged-files.slow.test.ts';
const SCRUBBER = 'durable-actors/store/scrubber.slow.test.ts';
const LEARNED = `${LOG}/acceptor/learned-entries.test.ts`;
const SWITCH = 'fast-paxos/switch/switch.slow.test.ts';
const SWITCH_SCHEDULES = 'fast-paxos/switch/schedules.slow.test.ts';
const SWITCH_SLIPS = 'fast-paxos/switch/slips.slow.test.ts';

const ROWS: readonly (readonly [mutant: string, file: string, title: string])[] = [
  ['founds-without-asking', FOUNDING, 'and serves no empty state meanwhile'],
  ['silence-taken-for-empty', INIT, 'is unchanged by init on emptied voters'],
  ['stale-answer-counts', INIT, 'an earlier answer does not count'],
  ['restored-data-adopts-an-id', INIT, 'stops at every start beside the data of'],
  ['lone-founder-called-rarely', FOUNDING, 'is called every second'],
  ['founds-despite-a-caller', FOUNDING, 'keeps waiting while a caller'],
  ['restored-beside-its-cluster', FOUNDING, 'does not start on a restored backup'],
  ['group-founded-again', FOUNDING, 'does not found a group again'],
  ['waits-at-every-start', FOUNDING, 'and later starts do not'],
  ['client-taken-for-a-cluster', FOUNDING, 'and clients of an earlier cluster'],
  ['founds-without-init', INIT, 'is not founded again after the loss of all disks'],
  ['joiner-taken-for-a-founder', INIT, 'is not founded again by voters that follow'],
  ['removed-node-adds-itself', AUTO_JOIN, 'before it could replace itself'],
  ['late-replacement-undoes-a-removal', AUTO_JOIN, 'arrives after the removal'],
  ['silent-voter-admits-a-joiner', AUTO_JOIN, 'failed since the request arrived'],
  ['why-asks-one-node', WHY, 'one port is enough'],
  ['unchecked-node-is-well', WHY, 'is never reported as well'],
  ['later-promise-has-the-same-id', `${LOG}/acceptor/promise-snapshot.test.ts`, 'does not combine with the chunks of a later one'],
  ['chunks-of-different-promises-combined', `${LOG}/leader/phase-1/phase-1.test.ts`, 'does not combine the chunks of two replies'],
  ['promise-by-a-commit-index', `${LOG}/acceptor/acceptor.test.ts`, 'does not persist it under a ballot that it has not promised'],
  ['slots-counted-again', `${LOG}/leader/log-truncation-policy.test.ts`, 'counts a slot once'],
  ['nobody-told-of-silent-nodes', `${LOG}/leader/election/quiescence.slow.test.ts`, 'soon after the leader crashes'],
  ['quiesced-without-a-live-replica', `${LOG}/leader/election/quiescence.slow.test.ts`, 'receives nothing while its node stays alive'],
  ['returned-replica-ignored', `${LOG}/leader/election/quiescence.slow.test.ts`, 'was cut off for 700 ms'],
  ['older-snapshot-installed', `${LOG}/learner/catch-up/catch-up-client.test.ts`, 'if a fetched snapshot is older than its state'],
  ['silent-donor-kept', 'simulation/snapshot-transfer.slow.test.ts', 'switches to another donor'],
  ['any-reply-postpones-resend', `${LOG}/proposer/client-session.test.ts`, 'replies to later batches do not postpone'],
  ['snapshot-of-what-comes-later', 'core/replication/replica.test.ts', 'later slots do not change'],
  ['vote-for-outdated-entry', `${LOG}/leader/time/log-time.slow.test.ts`, 'reach all other acceptors late'],
  ['counted-by-name', `${LOG}/leader/members/members.slow.test.ts`, 'does not count as its predecessor'],
  ['new-log-taken-for-free', `${LOG}/acceptor/log-voting-eligibility.test.ts`, 'settled era as its truncation point'],
  ['round-again', `${LOG}/leader/members/member-elections.slow.test.ts`, 'reuses none of them'],
  ['unready-replacement', `${LOG}/leader/peers/learner-tracker.test.ts`, 'only for the generation that sent it'],
  ['endless-change', `${LOG}/leader/members/members.slow.test.ts`, 'needs the state of a crashed learner waits'],
  ['move-without-electors', `${LOG}/leader/members/member-quorums.slow.test.ts`, 'too few nodes respond to elect the next one'],
  ['callers-sent-to-and-fro', `${LOG}/leader/request-forwarder.test.ts`, 'does not bounce requests'],
  ['segment-dropped-with-its-last-record', 'storage-file/log/segment.test.ts', 'all but the last record of a segment'],
  ['fast-picked-by-the-newest-quorums', 'fast-paxos/log/fast-value-picker.test.ts', 'by the acceptors of its own era'],
  ['fast-reference-to-a-replaced-vote', LEARNED, 'keep their value if a later vote'],
  ['fast-record-written-after-later-votes', LEARNED, 'although the votes with which they are written'],
  ['fast-learned-entry-promised', LEARNED, 'are not reported in phase 1'],
  ['fast-record-implies-a-promise', LEARNED, 'imply no promise'],
  ['fast-nothing-recorded', 'fast-paxos/recovery.slow.test.ts', 'Fast Paxos recovers like Multi-Paxos'],
  ['speculative-counts-any-view', 'speculative-paxos/acceptor/acceptor.test.ts', 'ignores sync replies from another view'],
  ['speculative-writes-while-installing', 'speculative-paxos/acceptor/acceptor.test.ts', 'until an installed snapshot is durable'],
  ['actor-token-is-a-revision', 'durable-actors/store/actor-store.test.ts', 'a pipelined commit fails if its predecessor lost'],
  ['actor-commit-ignores-claims', CLAIM_RULES, 'only a commit under the first claim'],
  ['actor-exclusive-without-claim', CLAIM_RULES, 'only while its claim holds'],
  ['actor-release-ends-other-claim', CLAIM_RULES, 'only the claim of its own session'],
  ['actor-claim-without-session', CLAIM_RULES, 'whose lease has expired cannot claim'],
  ['actor-delayed-join', CLAIM_RULES, 'a delayed join does not end'],
  ['actor-session-ends-early', CLAIM_RULES, 'whose lease has expired cannot claim'],
  ['actor-turn-without-lease', LEASE_RULES, 'is not granted while the lease has lapsed'],
  ['actor-turn-outlives-lease', 'durable-actors/claims.slow.test.ts', 'aborts its turns before they run elsewhere'],
  ['actor-lease-counts-from-result', LEASE_RULES, 'however late its result arrives'],
  ['actor-turn-outlives-session', 'durable-actors/claims.slow.test.ts', 'aborts its turns before they run elsewhere'],
  ['actor-commit-takes-reserved-key', 'durable-actors/store/commit-rules.test.ts', 'takes only a free key'],
  ['history-lost-update-not-read', 'durable-actors/feeds.slow.test.ts', 'although updates are lost or repeated'],
  ['task-callback-survives-cancellation', 'durable-actors/tasks.test.ts', 'loses the callback that it has queued'],
  ['copy-votes', BAD_BUILDS, 'a copy of a canary is no second vote'],
  ['copy-forgotten-at-restart', BAD_BUILDS, 'a restart does not give a copy its vote'],
  ['copy-not-compared', BAD_BUILDS, 'a copy votes again as soon as'],
  ['tie-broken-automatically', BAD_BUILDS, 'a tie beside a witness replaces nothing'],
  ['outdated-state-not-saved', BAD_BUILDS, 'saves its state before it catches up'],
  ['encrypted-state-not-saved', BAD_BUILDS, 'a new cluster undoes the incident'],
  ['saved-as-plaintext', BAD_BUILDS, 'leaves no plaintext in a saved state'],
  ['only-newest-states-kept', BAD_BUILDS, 'the first saved state outlasts'],
  ['failed-save-ignored', BAD_BUILDS, 'keeps it until there is room'],
  ['damaged-record-condemns-file', DAMAGED_FILES, 'no automatic step loses the last correct copy'],
  ['lookup-condemns-file', DAMAGED_FILES, 'a single node that stops at a damaged record'],
  ['failed-transfer-stops-donor', DAMAGED_FILES, 'a donor that finds damage during a copy'],
  ['io-error-counts-as-damage', DAMAGED_FILES, 'error condemns no file'],
  ['pinned-snapshot-fills-disk', DAMAGED_FILES, 'before its snapshot fills the disk'],
  ['unknown-file-deleted', DAMAGED_FILES, 'has lost its log keeps the file'],
  ['leftover-file-kept', DAMAGED_FILES, 'deletes the leftovers of a copy'],
  ['condemned-file-deleted', DAMAGED_FILES, 'after a wrong count a node stops'],
  ['needed-record-condemns-nothing', DAMAGED_FILES, 'whose log needs a damaged record'],
  ['damaged-file-never-replaced', DAMAGED_FILES, 'replaces its file without a stop'],
  ['outdated-file-deleted-behind-minority', DAMAGED_FILES, 'only behind an intact majority'],
  ['scrub-ignores-count', SCRUBBER, 'in the header of a page'],
  ['scrub-forgets-progress', SCRUBBER, 'a pass resumes with its count'],
  ['unknown-quorums-taken-for-majorities', SWITCH_SCHEDULES, 'rolled back do not lead on fast votes'],
  ['classic-ballot-ignores-fast-quorums', SWITCH_SCHEDULES, 'the first classic ballot keeps a value'],
  ['fast-path-in-a-classic-era', SWITCH, 'opens no fast path meanwhile'],
  ['initial-rule-keeps-fast-quorums', SWITCH, 'treats the initial rule of Multi-Paxos as classic'],
  ['stray-fast-votes-accepted', SWITCH_SLIPS, 'once a missing startedAs is corrected'],
  ['stray-fast-votes-restored', SWITCH_SLIPS, 'is not restored with fast votes'],
  ['added-member-stores-no-fingerprint', SWITCH_SLIPS, 'stores the fingerprint when it is next admitted'],
  ['ready-before-it-can-lead', SWITCH, 'keeps the first node unready'],
  ['fast-votes-dropped-early', SWITCH, 'deletes fast votes only once'],
  ['switch-waits-for-no-member', SWITCH, 'waits for a member that asks for other quorums'],
  ['rollback-only-from-a-program', SWITCH, 'do not keep the rollback from starting'],
  ['rollback-to-the-initial-rule', SWITCH, 'are restored by a rollback, across several switches'],
  ['dropped-batch-runs-after-later-ones', `${LOG}/leader/admission/admission-control.test.ts`, 'after a later batch of its session'],
  ['unconfirmed-state-shown', DEPLOYS, 'under Multi-Paxos shows only confirmed states'],
  ['minority-confirms', DEPLOYS, 'under Fast Paxos shows only the states of a majority'],
  ['confirmation-not-recorded', DEPLOYS, 'all killed and edited stop'],
  ['witness-holds-nothing', DEPLOYS, 'the other made beside a witness'],
  ['parts-not-in-the-snapshot', DRAFTS, 'restarts from a snapshot between the parts'],
  ['missed-drafts-kept', 'core/replication/drafts/drafter.test.ts', 'a pending draft that has lost to another is dropped'],
  ['draft-applied-without-its-parts', DRAFT_CHAIN, 'only if none of its parts is missing'],
  ['drafts-of-a-batch-taken-for-one', DRAFT_CHAIN, 'two runs of a batch give different drafts'],
  ['barrier-outdates-nothing', DRAFT_CHAIN, 'outdates the drafts that were computed before it'],
  ['pending-keys-ignored', DRAFTS, 'a repeated idempotency key gets the first result'],
  ['expired-draft-proposed', DRAFTS, 'has expired while its draft was on its way'],
];

/** The tests for the mutants that no simulated scenario is known to catch. */
export const DIRECTED_TESTS: readonly DirectedTest[] = ROWS.map(([mutant, file, title]) => ({ mutant, file, title }));
