/** Replacements that simplify phrasebook descriptions: operational detail becomes the terms of the papers, or everyday words. */
const PLAIN: readonly (readonly [told: RegExp, plain: string])[] = [
  [/enrol me(?: in epoch \d+)?/, 'may I vote?'],
  [/enrolled(?: in epoch \d+)?/, 'what I know of your disk'],
  [/probe: no leader for \d+ ms\?/, 'do you hear a leader?'],
  [/probed: no leader/, 'I hear no leader'],
  [/probed: a leader lives/, 'I hear a leader'],
  [/I am there, and no member/, 'I am no member yet'],
  [/the change is not done: .*/, 'the change is not done yet'],
  [/ \((?:chosen below|commit) \d+\)/, ''],
  [/members are settled/, 'settled'],
  // The barrier, with which a new leader closes the open slots.
  [/, barrier\b/, ''],
  [/voted at (\S+) for ([^(]+?)(?= \(|$)/, 'voted $2 at $1'],
  // Fast Paxos.
  [/propose at \S+ (from slot .+ = )/, 'propose $1'],
  [/voted at \S+ (from slot .+ = )/, 'voted $1'],
  // Egalitarian Paxos.
  [/\binstance (\w+\.\d+)/g, '$1'],
  [/ at \d+(?=:|$)/, ''],
  [/, unchanged| after nothing/, ''],
  // Speculative Paxos.
  [/executed \d+ in slot (\d+) of view .*/, 'executed slot $1'],
  [/promise view \d+, and report .*/, 'what have you executed?'],
  [/promised view \d+; .*/, 'what I have executed'],
  [/view \d+, ordered by the leader, .*/, 'the order of the leader'],
  [/view \d+, ordered by the network, .*/, 'what I have executed'],
  [/: log \d+/, ''],
];

/** Simplifies the description of a message or event, for users who have not asked for details. */
export const plain = (words: string): string => PLAIN.reduce((told, [pattern, simple]) => told.replace(pattern, simple), words);
