import type { Mutant } from './mutant.js';

const CONFIRMATION = 'packages/core/src/consensus/multi-paxos/learner/confirmation';

/** Bugs in the confirmation of writes. Deploy histories catch them. */
export const confirmationMutants: readonly Mutant[] = [
  {
    name: 'unconfirmed-state-shown',
    file: `${CONFIRMATION}/confirmation-gate.ts`,
    find: 'if (this.chain.isConfirmed)\n            this.effects.send(to, message);',
    replace: 'if (true)\n            this.effects.send(to, message);',
    breaks: 'a state is shown only once it is confirmed',
  },
  {
    name: 'minority-confirms',
    file: `${CONFIRMATION}/electorate.ts`,
    find: 'weightOf(voters.filter(isIncluded)) > weightOf(voters.filter((node) => !isIncluded(node)))',
    replace: 'mask > 0',
    breaks: 'only a majority confirms a checksum',
  },
  {
    name: 'confirmation-not-recorded',
    file: 'packages/core/src/consensus/multi-paxos/shared/confirmation-record.ts',
    find: 'this.effects.setAsideUnsynced(',
    replace: 'void (',
    breaks: 'a killed node remembers its votes and what it has confirmed',
  },
  {
    name: 'witness-holds-nothing',
    file: 'packages/core/src/consensus/multi-paxos/acceptor/witness.ts',
    find: 'if (request.vote !== undefined &&',
    replace: 'record.enter(record.round, NO_CHECKSUM); if (request.vote !== undefined &&',
    breaks: 'a witness votes only for checksums that continue the one that it holds',
  },
];
