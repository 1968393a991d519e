import type { Mutant } from './mutant.js';

const log = 'packages/core/src/consensus/multi-paxos';
const fast = 'packages/fast-paxos/src/log';

/** The simulator's histories never change a program, so these have directed tests. */
export const protocolSwitchMutants: readonly Mutant[] = [
  {
    name: 'unknown-quorums-taken-for-majorities',
    file: 'packages/core/src/consensus/membership/members.ts',
    find: 'return new UnknownQuorumSystem(',
    replace: "return quorums(acceptors, { name: 'majority' }) ?? new UnknownQuorumSystem(",
    breaks: 'a node that does not know the rule of an era neither votes nor leads there',
  },
  {
    name: 'classic-ballot-ignores-fast-quorums',
    file: `${fast}/fast-value-picker.ts`,
    find: 'new FastValuePicker((era) => ',
    replace: 'new FastValuePicker((era) => electorate.of(era + 1) && !isFastSystem(electorate.of(era + 1).quorum) ? undefined : ',
    breaks: 'the first classic ballot judges fast votes by the quorums of their era',
  },
  {
    name: 'fast-path-in-a-classic-era',
    file: `${fast}/fast-leader.ts`,
    find: 'isFastSystem(leader.placement.quorum)',
    replace: '(leader.placement.quorum.isFast ??= leader.placement.quorum.isPhase2)',
    breaks: 'the fast path opens only in an era with fast quorums',
  },
  {
    name: 'initial-rule-keeps-fast-quorums',
    file: `${fast}/switching.ts`,
    find: 'withoutFastQuorums(initialQuorums ?? majority)',
    replace: '(initialQuorums ?? majority)',
    breaks: 'the initial rule of Multi-Paxos has no fast quorums',
  },
  {
    name: 'stray-fast-votes-accepted',
    file: `${fast}/switching.ts`,
    find: 'refuseUnguardedFastVotes(context.self.node, VotingState.of(context));',
    replace: '',
    breaks: 'an acceptor with the identity of Multi-Paxos refuses fast votes, unless its log names the quorums',
  },
  {
    name: 'stray-fast-votes-restored',
    file: `${fast}/fast-value-picker.ts`,
    find: 'refuseFastVote(node, vote);',
    replace: ';',
    breaks: 'a restore refuses fast votes of an era without fast quorums',
  },
  {
    name: 'added-member-stores-no-fingerprint',
    file: `${log}/acceptor/voting-state.ts`,
    find: 'this.#state.admission.quorums = this.membershipView.initialFingerprint;',
    replace: '',
    breaks: 'every voter refuses to start with another identity',
  },
  {
    name: 'ready-before-it-can-lead',
    file: `${log}/shared/membership-view.ts`,
    find: 'isSwitched(before)',
    replace: 'false',
    breaks: 'a node that was rolled back is unready until the rollback is settled',
  },
  {
    name: 'fast-votes-dropped-early',
    file: `${log}/acceptor/log-compactor.ts`,
    find: 'settled.era <= eraOf(this.lastFastVote)',
    replace: 'false',
    breaks: 'fast votes stay until a later era is settled',
  },
  {
    name: 'switch-waits-for-no-member',
    file: `${log}/leader/members/switch-planner.ts`,
    find: 'waitsFor.length > 0',
    replace: 'false',
    breaks: 'a switch waits until all members ask for the same quorums',
  },
  {
    name: 'rollback-only-from-a-program',
    file: `${log}/leader/members/switch-planner.ts`,
    find: 'lacking.length > 0',
    replace: 'lacking.length > 0 && newest.quorums.byProgram',
    breaks: 'the rollback starts whether a program or an operator set the active rule',
  },
  {
    name: 'rollback-to-the-initial-rule',
    file: `${fast}/program-quorums.ts`,
    find: 'configuration.quorums?.replaces ?? ',
    replace: '',
    breaks: "the rollback restores an operator's quorums",
  },
];
