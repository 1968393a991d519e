/** A rule of Paxos that the user can remove, to see why it is needed. */
export interface RemovableRule {
  /** The identifier of this Paxos rule. It must not change, because URLs of challenges contain it. */
  readonly name: string;
  /** The challenge's title: how the nodes behave when this Paxos rule is removed, in a few words. */
  readonly title: string;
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
    why: 'Any two majorities share an acceptor, which reports the first value to the second proposer. Quorums of one need not share an acceptor.',
  },
  {
    name: 'value',
    title: 'ignore earlier votes',
    rule: 'If the promises report votes, the proposer must propose the value with the highest ballot.',
    told: 'Without this rule, a proposer always proposes its own value.',
    why: 'A promise reported a vote for a value that was chosen, or could still be. The proposer ignored that vote and proposed its own value.',
  },
  {
    name: 'promises',
    title: 'ignore promises',
    rule: 'An acceptor that has promised a ballot never votes at a lower ballot.',
    told: 'Without this rule, a promise is not binding: an acceptor rejects a ballot only if it has already voted at a higher one.',
    why: 'The proposer of the higher ballot relied on its promises to block all lower ballots. An acceptor then voted at a lower ballot anyway.',
  },
  {
    name: 'disk',
    title: 'send votes before saving them',
    rule: 'An acceptor writes its vote to disk before it sends the vote.',
    told: 'Without this rule, an acceptor sends its votes and later promises immediately, and writes them a second later. A crash in between loses them.',
    why: 'In a crash, an acceptor forgot a vote or a promise that it had already sent, and that had counted toward a quorum.',
  },
];
