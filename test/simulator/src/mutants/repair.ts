import type { Mutant } from './mutant.js';

const CORE = 'packages/core/src';
const LOG = `${CORE}/consensus/multi-paxos`;
const SAVER = `${LOG}/learner/health/state-saver.ts`;

/** Bugs in the repair of diverged replicas. All but `copy-forgotten-at-restart` and `saved-as-plaintext` restore the behaviour of 0.7. */
export const repairMutants: readonly Mutant[] = [
  {
    name: 'copy-votes',
    file: `${LOG}/shared/learner-majority.ts`,
    find: 'const copies = voters.filter(isCopy);',
    replace: 'const copies = [];',
    breaks: 'a copied state has no vote until all state hashes agree',
  },
  {
    name: 'copy-forgotten-at-restart',
    file: `${LOG}/learner/health/health-supervisor.ts`,
    find: "health.report({ kind: 'restarted', split, isCopy });",
    replace: "health.report({ kind: 'restarted', split, isCopy: false });",
    breaks: 'a state is still a copy after a restart',
  },
  {
    name: 'copy-not-compared',
    file: `${LOG}/learner/divergence/state-auditor.ts`,
    find: 'if (this.healthContext.replica.digestLog.canCompareCopies)',
    replace: 'if (false)',
    breaks: 'the states are compared after each installation of a snapshot',
  },
  {
    name: 'tie-broken-automatically',
    file: `${LOG}/learner/divergence/divergence-handler.ts`,
    find: 'this.split = { at, states, copies, missing, difference };',
    replace: "if (self !== voters[0]) this.healthContext.replica.health.report({ kind: 'overruled', donor: voters[0] });",
    breaks: 'a tie replaces nothing',
  },
  {
    name: 'outdated-state-not-saved',
    file: SAVER,
    find: '!(isValue && archive.isAvailable)',
    replace: 'true',
    breaks: 'a replicated value is saved before catch-up replaces it',
  },
  {
    name: 'encrypted-state-not-saved',
    file: `${CORE}/deployment/backup-archive.ts`,
    find: 'storage?.savedStates?.directory ?? storage?.stateDirectory',
    replace: 'storage?.stateDirectory',
    breaks: 'an encrypted file storage saves an outvoted state too',
  },
  {
    name: 'saved-as-plaintext',
    file: `${CORE}/deployment/backup-archive.ts`,
    find: 'savedStates === undefined',
    replace: 'true',
    breaks: 'an encrypted storage saves no plaintext',
  },
  {
    name: 'only-newest-states-kept',
    file: `${CORE}/replication/divergence/saved-state-retention.ts`,
    find: 'timeOf(-1) - timeOf(0) > MAX_AGE_MS',
    replace: 'true',
    breaks: 'the first saved state of an incident is kept',
  },
  {
    name: 'failed-save-ignored',
    file: SAVER,
    find: '!state.isDisputed || !replica.archive?.isAvailable',
    replace: 'true',
    breaks: 'a disputed state is replaced only once it is saved',
  },
];
