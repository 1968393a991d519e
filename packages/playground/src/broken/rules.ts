/** A rule of Paxos that the user can remove, to see why it is needed. */
export interface MissingRule {
  /** A stable identifier, used in links. */
  readonly name: string;
  /** How the nodes behave without the rule, in a few words. */
  readonly title: string;
  /** The statement of the rule. */
  readonly rule: string;
  /** How the nodes behave without the rule, in a sentence. */
  readonly told: string;
  /** Why the rule is needed. Shown once its absence has caused a violation. */
  readonly why: string;
}

/** The removable rules, from the easiest to the hardest to exploit. */
export const MISSING_RULES: readonly MissingRule[] = [
  {
    name: 'quorum',
    title: 'a quorum of one',
    rule: 'It takes the promises of a majority to propose, and the votes of a majority to choose.',
    told: 'Without it, one acceptor is enough for both.',
    why: 'Any two majorities have an acceptor in common, which tells the second proposer of the first value. Here the second proposer asked no acceptor that had voted.',
  },
  {
    name: 'value',
    title: 'take any value after phase 1',
    rule: 'If promises tell of votes, a proposer must propose the value of the highest of them.',
    told: 'Without it, a proposer that has its promises proposes what it wants.',
    why: 'The promises told the second proposer of a vote for the first value. That value was chosen already, and the proposer proposed its own all the same.',
  },
  {
    name: 'promises',
    title: 'do not keep promises',
    rule: 'An acceptor that has promised a ballot votes at no lower one.',
    told: 'Without it, an acceptor promises that, and then votes at a lower ballot all the same.',
    why: 'The second proposer heard that nobody had voted, and relied on the promise that no vote at a lower ballot would come. But one came.',
  },
  {
    name: 'disk',
    title: 'vote before it is on disk',
    rule: 'An acceptor has its vote on disk before it tells anybody.',
    told: 'Without it, an acceptor tells at once, and writes a second later. If its power fails in between, it has forgotten the vote.',
    why: 'A vote had been counted, and the acceptor that had cast it did not know it any more. So nobody could tell the second proposer.',
  },
];
