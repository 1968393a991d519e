/** A rule of Paxos that the user can remove, to see why it is needed. */
export interface RemovableRule {
  /** The identifier of this Paxos rule. It must not change, because URLs of challenges contain it. */
  readonly name: string;
  /** The challenge's title: how the nodes behave when this Paxos rule is removed, in a few words. */
  readonly title: string;
  /** The text that states this Paxos rule to the user. */
  readonly rule: string;
  /** One sentence that explains to the user how the nodes behave when this Paxos rule is removed. */
  readonly told: string;
  /** An explanation of why Paxos needs this rule, shown once the user has got two values chosen without it. */
  readonly why: string;
}

/** The removable rules, from the easiest to the hardest to exploit. */
export const REMOVABLE_RULES: readonly RemovableRule[] = [
  {
    name: 'quorum',
    title: 'a quorum of one',
    rule: 'A proposal needs promises from a majority, and a decision needs votes from a majority.',
    told: 'Without this rule, one acceptor is enough for both.',
    why: 'Any two majorities share an acceptor, which reports the first value to the second proposer. Here the second proposer did not ask any acceptor that had voted.',
  },
  {
    name: 'value',
    title: 'ignore earlier votes',
    rule: 'If the promises report votes, the proposer must propose the value with the highest ballot.',
    told: 'Without this rule, a proposer always proposes its own value.',
    why: 'The promises reported a vote for the first value, which was already chosen. The second proposer ignored that vote and proposed its own value.',
  },
  {
    name: 'promises',
    title: 'ignore promises',
    rule: 'An acceptor that has promised a ballot never votes at a lower ballot.',
    told: 'Without this rule, an acceptor still votes at lower ballots after it has promised.',
    why: 'The promises reported no votes, and the second proposer relied on them to block all lower ballots. An acceptor then voted at a lower ballot anyway.',
  },
  {
    name: 'disk',
    title: 'send votes before saving them',
    rule: 'An acceptor writes its vote to disk before it sends the vote.',
    told: 'Without this rule, an acceptor sends its vote immediately and writes it a second later. A crash in between loses the vote.',
    why: 'An acceptor lost a vote that had already been counted, so no promise reported that vote to the second proposer.',
  },
];
