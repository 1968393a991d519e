import type { Mutant } from './mutant.js';

/*
 * No short schedule reaches these guards, so they have no mutant. Tests in test/speculative-paxos cover them:
 * - A new view ignores the logs of older views.
 * - A node does not install a state if it has voted for more.
 * - Reports for another view are ignored.
 * - Acceptors that had another log are handled, and a view never rolls back a chosen entry.
 */

const protocol = 'speculative-paxos';
const dir = 'packages/speculative-paxos/src';
const acceptor = `${dir}/acceptor/acceptor.ts`;

/** The compiled rejection of a leader whose view is below the promise. */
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
    breaks: 'an acceptor that has promised a view executes nothing more in an older one (S8.4)',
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
    breaks: 'an acceptor does not report its log to the leader of an older view (S8.4)',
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
    breaks: 'in a view that its leader orders, no other node executes commands in network order (S8.7)',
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
    file: 'packages/core/src/simulation/recording-machine.ts',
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
    breaks: 'sessions are rolled back with the state, so that a rolled-back command can be executed again',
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
