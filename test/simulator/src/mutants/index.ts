import { UsageError } from '../../../../packages/redis-store/dist/cli-helpers.js';
import { acceptorMutants } from './acceptor.js';
import { acceptorLogMutants } from './acceptor-log.js';
import { actorFileMutants } from './actor-files.js';
import { actorHistoryAndTaskMutants } from './actor-histories-and-tasks.js';
import { ballotMutants } from './ballots.js';
import { formationMutants } from './bootstrap.js';
import { callOutcomeMutants } from './call-outcomes.js';
import { clientMutants } from './client.js';
import { confirmationMutants } from './confirmation.js';
import { draftMutants } from './drafts.js';
import { gateMutants } from './durability-gate.js';
import { durableActorMutants } from './durable-actors.js';
import { epaxosMutants } from './epaxos.js';
import { fastPaxosMutants } from './fast-paxos.js';
import { fastSynodMutants } from './fast-synod.js';
import { foundingMutants } from './founding.js';
import { lateCommandMutants } from './late-commands.js';
import { leaderMutants } from './leader.js';
import { learnerMutants } from './learner.js';
import { leaseMutants } from './leases.js';
import { memberMutants } from './members.js';
import type { Mutant } from './mutant.js';
import { overloadMutants } from './overload.js';
import { protocolSwitchMutants } from './protocol-switch.js';
import { restMutants } from './quiescence.js';
import { quorumReadMutants } from './quorum-reads.js';
import { registerMutants } from './register.js';
import { repairMutants } from './repair.js';
import { sessionMutants } from './sessions.js';
import { speculativePaxosMutants } from './speculative-paxos.js';
import { stateMachineMutants } from './state-machines.js';
import { storageMutants } from './storage.js';
import { synodMutants } from './synod.js';
import { watchMutants } from './watches.js';

export type { Mutant, Piece } from './mutant.js';

export const MUTANTS: readonly Mutant[] = [
  ...foundingMutants,
  ...ballotMutants,
  ...acceptorMutants,
  ...acceptorLogMutants,
  ...formationMutants,
  ...leaderMutants,
  ...leaseMutants,
  ...quorumReadMutants,
  ...restMutants,
  ...learnerMutants,
  ...clientMutants,
  ...sessionMutants,
  ...lateCommandMutants,
  ...callOutcomeMutants,
  ...stateMachineMutants,
  ...memberMutants,
  ...gateMutants,
  ...storageMutants,
  ...synodMutants,
  ...fastPaxosMutants,
  ...fastSynodMutants,
  ...registerMutants,
  ...epaxosMutants,
  ...speculativePaxosMutants,
  ...durableActorMutants,
  ...actorHistoryAndTaskMutants,
  ...repairMutants,
  ...actorFileMutants,
  ...protocolSwitchMutants,
  ...overloadMutants,
  ...watchMutants,
  ...confirmationMutants,
  ...draftMutants,
];

/** Throws a `UsageError` about `option` if there is no such mutant. */
export const mutantOf = (name: string, option = 'mutant'): Mutant => {
  const mutant = MUTANTS.find((one) => one.name === name);
  if (mutant === undefined) throw new UsageError(`--${option}: found ${JSON.stringify(name)}; --list shows the allowed names`);
  return mutant;
};
