import type { Mutant } from './mutant.js';

/*
 * No mutants, since no rule breaks without them:
 * - What a command depends on is remembered with it, and the owner's own instances are left out where acceptors compare: only fewer
 *   commands would take the fast path.
 * - Patience, and who is silent: they only decide when.
 *
 * None of what histories seldom meet with either. test/epaxos shows it: random ways of the roles (random-walk.more.test.ts) what breaks if the fast
 * path is taken after an Accept, if an Accept or a commit is forgotten, if who has changed something counts as
 * unchanged, if a node without its data votes or tells reads what it knows, and if a late refusal is believed; other tests there the order within a circle, a floor that
 * falls, a state that goes back, and decisions that are given up with a state that was taken over.
 */

const protocol = 'epaxos';
const dir = 'packages/epaxos/src';
const acceptor = `${dir}/acceptor/acceptor.ts`;
const attempts = `${dir}/leader/phase-runner.ts`;
const pick = `${dir}/leader/recovery-value-picker.ts`;

export const epaxosMutants: readonly Mutant[] = [
  {
    name: 'epaxos-timeout-told-as-refusal',
    protocol,
    file: 'packages/core/src/consensus/calls/batched-calls.ts',
    find: "inFlight.call = undefined;\n        this.#settle(call, { outcome: 'unknown', number });",
    replace: 'inFlight.call = undefined;\n        this.#settle(call, TOO_LATE);',
    breaks: 'what was led may have happened',
  },
  {
    name: 'epaxos-one-ballot',
    protocol,
    file: `${dir}/acceptor/instance-table.ts`,
    find: '{ ...this.get(instance), promised }',
    replace: "{ ...this.get(instance), promised, ...(this.get(instance).status !== 'unknown' && { voted: promised }) }",
    breaks: 'a promise leaves the ballot of the last vote as it is (S7.1)',
  },
  {
    name: 'epaxos-owner-not-asked',
    protocol,
    file: pick,
    find: '!reports.has(ownerOf(instance, members))',
    replace: 'true',
    breaks: 'where the owner answers, it has not committed on the fast path, and its own record proves nothing',
  },
  {
    name: 'epaxos-fast-path-forgotten',
    protocol,
    file: pick,
    find: 'unchanged.length >= reports.size - 1',
    replace: 'false',
    breaks: 'what the owner may have committed on the fast path is proposed as it was (S7.3)',
  },
  {
    name: 'epaxos-vote-below-promise',
    protocol,
    file: acceptor,
    find: 'if (ballot < promised) {',
    replace: 'if (false) {',
    breaks: 'an acceptor does not vote below its promise',
  },
  {
    name: 'epaxos-vote-not-persisted',
    protocol,
    file: acceptor,
    find: 'this.#persist(voteRecord(instance, vote));',
    replace: '',
    breaks: 'a vote is durable before it is told',
  },
  {
    name: 'epaxos-promise-told-first',
    protocol,
    file: acceptor,
    find: "if (before.promised < ballot)\n            this.#promise(instance, ballot);\n        this.effects.send(leader, { kind: 'promised', instance, ballot, ...reportOf(before) });",
    replace:
      "this.effects.send(leader, { kind: 'promised', instance, ballot, ...reportOf(before) });\n        if (before.promised < ballot)\n            this.#promise(instance, ballot);",
    breaks: 'a promise is durable before it is told',
  },
  {
    name: 'epaxos-answers-not-added-up',
    protocol,
    file: attempts,
    find: 'attempt.dependencies = [...preAcceptReplies.values()].map(({ dependencies }) => dependencies).reduce(union);',
    replace: '',
    breaks: 'a command depends on all that a majority knew to interfere with it (S7.2)',
  },
  {
    name: 'epaxos-queries-interfere-with-nothing',
    // Those of one key have no instance.
    protocol: 'epaxos-any-key',
    file: `${dir}/acceptor/conflict-index.ts`,
    find: "if (type === 'command')",
    replace: 'if (false)',
    breaks: 'a command waits for the queries that came before it',
  },
  {
    name: 'epaxos-read-asks-too-few',
    protocol,
    file: `${dir}/leader/quorum-reads.ts`,
    find: 'read.told.size < majorityOf(this.placement.members.length)',
    replace: 'false',
    breaks: 'a read has heard from a majority which commands there are',
  },
  {
    name: 'epaxos-read-does-not-wait',
    protocol,
    file: `${dir}/learner/learner.ts`,
    find: '!covers(this.#graph.executed, dependencies)',
    replace: 'false',
    breaks: 'a read is answered once the commands before it are executed',
  },
  {
    name: 'epaxos-any-key-forgotten',
    protocol: 'epaxos-any-key',
    file: `${dir}/acceptor/conflict-index.ts`,
    find: '[WILDCARD_CLASS, ...classes]',
    replace: 'classes',
    breaks: 'an operation depends on those before it that may have touched any key',
  },
  {
    name: 'epaxos-any-key-waits-for-nobody',
    protocol: 'epaxos-any-key',
    file: `${dir}/acceptor/conflict-index.ts`,
    find: 'classes.includes(WILDCARD_CLASS) ?',
    replace: 'false ?',
    breaks: 'what may touch any key depends on everything before it',
  },
  {
    name: 'epaxos-fast-path-by-a-majority',
    protocol,
    nodes: 5,
    file: attempts,
    find: 'unchanged >= fastQuorumOf(members)',
    replace: 'unchanged >= majorityOf(members)',
    breaks: 'the fast path needs a fast quorum',
  },
  {
    name: 'epaxos-fast-path-after-a-promise',
    protocol,
    file: acceptor,
    find: 'promised > OWNERS_BALLOT',
    replace: 'false',
    breaks: 'an owner commits nothing on the fast path that it has promised to somebody else',
  },
];
