import type { Mutant } from './mutant.js';

/*
 * Tests in test/speculative-paxos show what breaks if the logs of older views are counted when a view begins (pick.test.ts), and if a state is
 * taken over by who has voted for more (late-state.test.ts). The same for reports for another view (views.test.ts), for acceptors that had another log, and for
 * a view that would take back what is chosen (late-view-start.test.ts): no schedule of a few steps comes there.
 */

const protocol = 'speculative-paxos';
const dir = 'packages/speculative-paxos/src';
const acceptor = `${dir}/acceptor/acceptor.ts`;

/** As it is compiled, where a leader asks for more than its view allows. */
const refusesBelowPromise = `if (view < viewState.promised)
            return this.effects.send(leader, { kind: 'outdated', promised: viewState.promised });
        `;

export const speculativePaxosMutants: readonly Mutant[] = [
  {
    name: 'speculative-majority-chooses',
    protocol,
    file: `${dir}/acceptor/reply-sender.ts`,
    find: "byMajority ? 'majority' : 'fast quorum'",
    replace: "'majority'",
    breaks: 'where the network orders, a fast quorum chooses (S8.2)',
  },
  {
    name: 'speculative-other-logs-count',
    protocol,
    file: `${dir}/proposer/pending-command.ts`,
    find: 'const key = ',
    replace: 'const key = needs || ',
    breaks: 'only answers of one view for one log are counted together (S8.2)',
  },
  {
    name: 'speculative-promise-not-kept',
    protocol,
    file: acceptor,
    find: 'viewState.promised === viewState.view && !isInstalling',
    replace: '!isInstalling',
    breaks: 'who has promised a view executes nothing more in an older one (S8.4)',
  },
  {
    name: 'speculative-enters-below-promise',
    protocol,
    file: acceptor,
    find: `${refusesBelowPromise}if (isInstalling ||`,
    replace: 'if (isInstalling ||',
    breaks: 'an acceptor enters no view below the one that it has promised (S8.6)',
  },
  {
    name: 'speculative-answers-below-promise',
    protocol,
    file: acceptor,
    find: `${refusesBelowPromise}this.#viewChange.resetElectionTimer();`,
    replace: 'this.#viewChange.resetElectionTimer();',
    breaks: 'an acceptor tells the leader of an older view nothing of its log (S8.4)',
  },
  {
    name: 'speculative-reports-below-promise',
    protocol,
    file: `${dir}/acceptor/view-change.ts`,
    find: 'if (view < viewState.promised)',
    replace: 'if (false)',
    breaks: 'an acceptor reports its log to no view below the one that it has promised (S8.4)',
  },
  {
    name: 'speculative-network-under-a-leader',
    protocol,
    file: acceptor,
    find: "|| (viewState.order === 'leader' && this.#leadership === undefined)",
    replace: '',
    breaks: 'in a view that its leader orders, nobody else executes what the network delivers (S8.7)',
  },
  {
    name: 'speculative-follows-any-view',
    protocol,
    file: acceptor,
    find: 'view !== viewState.view || !this.#mayExecute',
    replace: '!this.#mayExecute',
    breaks: 'an acceptor executes what the leader of its own view has ordered (S8.7)',
  },
  {
    name: 'speculative-counts-any-view',
    protocol,
    file: acceptor,
    find: 'if (view !== this.#log.viewState.view)',
    replace: 'if (false)',
    breaks: 'a leader counts the logs of its own view (S8.3)',
  },
  {
    name: 'speculative-unrecorded-vote',
    protocol,
    file: acceptor,
    find: 'return this.admission.mayVote && ',
    replace: 'return ',
    breaks: 'an acceptor that may have forgotten its answers gives none',
  },
  {
    name: 'speculative-writes-while-installing',
    protocol,
    file: acceptor,
    find: 'viewState.promised === viewState.view && !isInstalling',
    replace: 'viewState.promised === viewState.view',
    breaks: 'nothing is persisted before the state on which it follows',
  },
  {
    name: 'speculative-undo-wrong',
    protocol: 'speculative-paxos-undo',
    file: 'packages/core/src/simulation/recording-list-state-machine.ts',
    find: 'this.#ops = this.#ops.slice(0, length);',
    replace: 'this.#ops = this.#ops.slice(0, length + 1);',
    breaks: '`undo` brings the state back to exactly what it was',
  },
  {
    name: 'speculative-undo-forgets-callers',
    protocol: 'speculative-paxos-undo',
    file: 'packages/core/src/consensus/log-executor.ts',
    find: 'undoSessions();',
    replace: '',
    breaks: 'what is known of callers goes back with the state, so a command that was taken back can happen again',
  },
  {
    name: 'speculative-dropped-command-comes-back',
    protocol,
    file: `${dir}/acceptor/log-merge.ts`,
    find: 'return picked;',
    replace: 'return [...picked, ...longest.commands.slice(picked.length)];',
    breaks: 'a view begins with what may be chosen, and nothing else (S8.5)',
  },
];
