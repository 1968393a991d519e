import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant:
 * - Remembering the dependencies of a command, and omitting the owner's instances when acceptors compare them: fewer commands would take
 *   the fast path.
 * - Timeouts and failure detection: they affect only timing.
 * - Guards that simulated histories rarely reach, and that the random walks in test/epaxos cover: no fast path after an Accept, durable
 *   Accepts and commits, counting a changed reply as changed, no votes or read replies from a node without its data, and ignoring a late
 *   refusal.
 * - Guards that other tests in test/epaxos cover: the order within a cycle, a monotone floor, a monotone state, and keeping decisions when
 *   a snapshot is installed.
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
    breaks: 'a command that was proposed may have taken effect',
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
    breaks: 'a vote is durable before it is sent',
  },
  {
    name: 'epaxos-promise-told-first',
    protocol,
    file: acceptor,
    find: "if (before.promised < ballot)\n            this.#promise(instance, ballot);\n        this.effects.send(leader, { kind: 'promised', instance, ballot, ...reportOf(before) });",
    replace:
      "this.effects.send(leader, { kind: 'promised', instance, ballot, ...reportOf(before) });\n        if (before.promised < ballot)\n            this.#promise(instance, ballot);",
    breaks: 'a promise is durable before it is sent',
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
    // Queries on a single key have no instance.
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
    find: 'read.replied.size < majorityOf(this.placement.members.length)',
    replace: 'false',
    breaks: 'a read collects its dependencies from a majority',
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
    breaks: 'an operation that may touch any key depends on all earlier ones',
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
    breaks: 'an owner does not commit on the fast path after it has promised a higher ballot',
  },
];
