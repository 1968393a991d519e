import type { Mutant } from './mutant.js';

const outcome = 'packages/core/src/consensus/calls/unknown-outcome.ts';

/** Bugs in the outcomes that callers receive, in all protocols. */
export const callOutcomeMutants: readonly Mutant[] = [
  {
    name: 'refused-question-told-as-refusal',
    file: outcome,
    find: "return this.resolverPort.soon(() => this.#settleWaiters((settle) => settle.reject(this.onUnknownOutcome('no node could be queried for the outcome', error))));",
    replace: 'return this.resolverPort.soon(() => this.#settleWaiters((settle) => settle.reject(error)));',
    breaks: 'a refused retry does not show that the original call had no effect',
    protocol: 'register',
  },
  {
    name: 'register-begun-after-its-last-moment',
    file: 'packages/core/src/consensus/register/proposer/request-deduplicator.ts',
    find: 'if (until <= now)',
    replace: 'if (false)',
    also: {
      file: 'packages/core/src/consensus/register/proposer/remote-request-handler.ts',
      find: 'const { until: deadline = now + timeoutMs } = request;',
      replace: 'const deadline = now + timeoutMs;',
    },
    breaks: 'a proposer starts no change whose caller has timed out',
    protocol: 'register',
  },
  {
    name: 'batch-shares-its-fate',
    file: 'packages/core/src/consensus/calls/batched-calls.ts',
    find: 'return this.#requeueOrRefuse(batch);',
    replace: 'return this.settleCalls(batch.first, new Array(batch.size).fill(TOO_LATE));',
    breaks: 'the timeout of one call does not end other calls in its batch',
    protocol: 'epaxos',
  },
  {
    name: 'epaxos-sequential-read-of-what-is-here',
    file: 'packages/epaxos/src/leader/leader.ts',
    find: 'if (this.#isMember && !this.#staleReadGuard.isAhead)',
    replace: 'if (this.#isMember)',
    breaks: 'a sequential read sees all results returned at its node, even if other nodes lead its commands',
    protocol: 'epaxos',
  },
  {
    name: 'epaxos-held-up-by-one-who-hears-nobody',
    file: 'packages/epaxos/src/acceptor/acceptor.ts',
    find: 'if (ballot > promised && leader.node !== this.context.self.node)',
    replace:
      'this.#recoveryTimers.restart(instance, this.context.now());\n        if (ballot > promised && leader.node !== this.context.self.node)',
    breaks: 'retransmissions from a node that receives nothing do not postpone recovery',
    protocol: 'epaxos',
  },
  {
    name: 'speculative-held-up-by-one-who-hears-nobody',
    file: 'packages/speculative-paxos/src/acceptor/view-change.ts',
    find: "this.effects.send(candidate, { kind: 'reported', view, ...this.log.viewChangeReportFrom(first) });",
    replace:
      "this.resetElectionTimer();\n        this.effects.send(candidate, { kind: 'reported', view, ...this.log.viewChangeReportFrom(first) });",
    breaks: 'retransmissions from a node that receives nothing do not postpone a view change',
    protocol: 'speculative-paxos',
  },
  {
    name: 'speculative-time-of-one-clock',
    file: 'packages/speculative-paxos/src/proposer/median-clock.ts',
    find: 'return Math.floor(lowerMedian(clocks))',
    replace: 'return this.context.wallClock()',
    breaks: 'commands get the lower median of the clocks of the members',
    protocol: 'speculative-paxos',
  },
  {
    name: 'format-switches-by-itself',
    file: 'packages/core/src/consensus/multi-paxos/leader/phase-2/barrier-entry-proposer.ts',
    find: 'if (end === 0)',
    replace: 'if (end === 0 || this.#format < options.format)',
    breaks: 'a log keeps its format until an upgrade is requested',
    protocol: 'multi-paxos-upgraded',
  },
  {
    name: 'outage-forgotten',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/log-time-estimator.ts',
    find: 'this.context.wallClock() + (this.state.ahead ?? 0)',
    replace: '0',
    breaks: 'log time advances while nodes are down',
  },
  {
    name: 'fast-vote-after-the-last-moment',
    file: 'packages/fast-paxos/src/log/fast-acceptor.ts',
    find: "if (role === 'proposer' && entries.some(({ until }) => until !== undefined && until < this.voting.logTime))",
    replace: 'if (false)',
    also: { file: 'packages/fast-paxos/src/log/fast-acceptor.ts', find: 'this.voting.timeCheck.isOutdated(time)', replace: 'false' },
    breaks: 'an acceptor does not vote for an expired command, even without a leader',
    protocol: 'fast-paxos',
  },
];
