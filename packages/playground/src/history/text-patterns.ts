/**
 * Every pattern with which the playground matches text from other packages: transcript lines, message descriptions and violations.
 *
 * Saved recordings contain only this text, so the code that displays them cannot switch on event kinds. If a phrase changes, add a pattern
 * and keep the old one for existing files. `test/playground/history/text-patterns.test.ts` checks the patterns against the current phrases.
 */

/**
 * Regex replacements that remove operational detail from the descriptions of messages and events, for the simple view. They are applied in
 * order.
 */
export const SIMPLIFICATIONS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/(?:enrol me|record my data directory)(?: in epoch \d+)?/, 'check my disk'],
  [/(?:enrolled|data directory recorded)(?: in epoch \d+)?/, 'your disk on record'],
  [/(?:probe|pre-vote): (?:no leader for 0 ms|are you there)\?/, 'are you there?'],
  [/(?:probe|pre-vote): no leader for \d+ ms\?/, 'may I lead?'],
  [/(?:probed|pre-vote response): no (?:leader|objection)/, 'no objection'],
  [/(?:probed|pre-vote response): (?:a leader lives|leader is alive)/, 'leader is alive'],
  // The playground's clients only write, so every read is a proposer's search for the leader.
  [/read \d+: from which index\?/, 'who leads?'],
  [/read \d+: from index \d+/, 'I lead'],
  [/I am there, and no member|request to join/, 'request to join'],
  [/the change is not done: .*/, 'the change is pending'],
  [/ \((?:chosen below|commit) \d+\)/, ''],
  [/members are settled/, 'settled'],
  [/voted at (\S+) for ((?:(?!, at )[^(])+?)(?= \(|$)/, 'voted $2 at $1'],
  // Shorten the descriptions of Fast Paxos messages.
  [/propose at \S+ (from slot .+ = )/, 'propose $1'],
  [/voted at \S+ (from slot .+ = )/, 'voted $1'],
  [/(votes at \S+)-\d+ /, '$1 fast '],
  // Shorten the descriptions of Egalitarian Paxos messages.
  [/\binstance (\w+\.\d+)/g, '$1'],
  [/ at \d+(?=: |$)/, ''],
  [/, unchanged| after nothing/, ''],
  // Shorten the descriptions of Speculative Paxos messages.
  [/executed \d+ in slot (\d+) of view .*/, 'executed slot $1'],
  [/promise view \d+, and report .*/, 'send your log'],
  [/promised view \d+; .*/, 'my log'],
  [/view \d+, ordered by the leader, .*/, 'the leader’s order'],
  [/view \d+, ordered by the network, has .*/, 'my log'],
  [/: log \d+/, ''],
];

/** Simplifies the description of a message or event, for users who have not asked for details. */
export const simplify = (description: string): string =>
  SIMPLIFICATIONS.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), description);

/** Simplifies a message's description for the diagram. It omits slot numbers and a new leader's barrier, which the transcript has. */
export const labelOf = (description: string): string =>
  simplify(description)
    .replace(/, barrier\b/, '')
    .replace(/,? (?:from |for |in )?slots? \d+(?:-\d+)?(?: =)?/, '')
    .replace(/ \([^)]*\)/, '');

/** Returns the values that a message's description lists for its slots, such as `tea` for `accept 1.a slot 3 = tea (commit 3)`. */
export const slotValuesIn = (description: string): string | undefined => / slots? [\d-]+ = (.+?)(?: \([^)]*\))?$/.exec(description)?.[1];

const MESSAGE_KINDS: readonly (readonly [pattern: RegExp, kind: string])[] = [
  [/^(?:prepare|enrol me|record my data directory|probe:|pre-vote:|what have you promised|promise view)/, 'prepare'],
  [/^(?:promised?|probed|pre-vote response|enrolled|data directory recorded)\b/, 'promise'],
  [/^(?:nack|accept rejected)\b/, 'nack'],
  [/^(?:accept|propose|pre-accept)\b/, 'accept'],
  [/^(?:accepted|voted|pre-accepted)\b/, 'accepted'],
];

/** Returns the kind of Paxos message that a description corresponds to. Saved recordings do not store message kinds. */
export const paxosKindOf = (description: string): string | undefined => MESSAGE_KINDS.find(([pattern]) => pattern.test(description))?.[1];

/** The transcript lines that the simple view hides: node discovery, client sessions, and lines that repeat others. */
export const DETAIL_LINES: readonly RegExp[] = [
  /\bsession\b/,
  /= barrier/,
  /what have you promised/,
  / promised ⊥/,
  / ignores /,
  / drops a frame/,
  / asks for /,
  / learner wants /,
];

export const LEADERSHIP_LINES: readonly RegExp[] = [
  /\b(?:campaigns|stands) with\b/,
  /\bleads with\b/,
  /\bbegins ballot\b/,
  /\bis preempted\b/,
  /\bmay propose\b/,
];

/** Matches the text of the node events `leading` and `following`, and captures the ballot. */
export const LEADER_EVENT_BALLOT = /^(?:leads|follows \S+) \(ballot (\S+)\)$/;

/** The simulator's reason for dropping a frame at a link's frame limit. */
export const FRAME_LIMIT_REASON = 'the link is narrow';

/** Matches a transcript line about a node's crash, restart or disk fault, and captures the node. */
export const NODE_FAULT_LINE = /^[\d.]+ +(\S+) +(?:CRASH|BOOT|FAILS|PAUSE|wipe|damage)\b/;

/** The labels of log entries that Synod writes for its own housekeeping. */
export const HOUSEKEEPING_ENTRIES: readonly string[] = ['session', 'barrier', 'tick'];

/** Matches a description that ends with slot numbers, and so does not list the slots' contents. */
export const ENDS_WITH_SLOTS = / slots? [\d-]+$/;

/** Matches `slot 17`, `slots 17-18`, or `instance 17` in Egalitarian Paxos, and captures the first and last number. */
export const SLOT_RANGES = /\b(?:slots?|instance) (\d+)(?:-(\d+))?/g;

/** Matches the name of a batch, and captures its sequence number and session. */
export const BATCH_NAMES = /batch (\d+) of session (\d+)/g;

/** Matches the list of votes at the end of a violation message of `SafeAt`, the invariant that a proposed value is safe at its ballot. */
export const SAFE_AT_VOTES = / is chosen or may be yet: .*/;

/** The words that follow a node's name in violation messages. They distinguish node `a` from the article. */
export const VIOLATION_VERBS =
  'votes|promises|proposes|stands|leads|executed|told|took|takes|forgot|reads|commits|executes|picks|reports|reported|restored|failed|answered|is|was|campaigns|considered|resumes|treats|truncated|voted|goes|has|only';
