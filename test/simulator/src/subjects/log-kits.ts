import { type MultiPaxosSettings, multiPaxos, type Part, type ProtocolPart, type ReplicatesStateMachine, type Topology } from '@synod/core';
import type { Address, Message } from '@synod/core/consensus';
import { ACCEPTOR, Kind, LEADER, LEARNER, PROPOSER, type RoleActor, type RoleContext, replicatedLog } from '@synod/core/multi-paxos';
import { type Invariant, multiPaxosInvariants } from '@synod/core/simulation';
import { multiPaxosPhrases, type Phrasebook } from '@synod/core/tracing';
import { FastKind, recovery } from '@synod/fast-paxos';
import { fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { ContainerModule } from 'inversify';
import { fastPaxosPhrases } from '../../../../packages/fast-paxos/dist/log/transcript-templates.js';
import { fastPaxos, fastPaxosLog } from '../fixed-limit-fast-paxos.js';

/** A log protocol on which a product is simulated, with the further parts of its group and its invariants. */
export interface LogKit {
  readonly phrasebook: Phrasebook;
  protocol(settings: MultiPaxosSettings): ProtocolPart<ReplicatesStateMachine>;
  parts(): readonly Part[];
  invariants(topology: Topology, settings: MultiPaxosSettings): readonly Invariant[];
}

export const MULTI_PAXOS: LogKit = {
  phrasebook: multiPaxosPhrases,
  protocol: multiPaxos,
  parts: () => [],
  invariants: (topology, settings) => multiPaxosInvariants({ topology, settings }),
};

export const FAST_PAXOS: LogKit = {
  phrasebook: fastPaxosPhrases,
  protocol: fastPaxos,
  parts: () => [],
  invariants: (topology, settings) => fastPaxosInvariants({ topology, settings }),
};

const delegating = (message: Message, from: Address, { delegate }: RoleContext): void => delegate(message, from);
const delegatingActor: RoleActor = (mailbox$, context, builtIn) => builtIn(mailbox$, context);

/** Two roles of each form. */
export const injectedRoles = new ContainerModule(({ bind }) => {
  bind(PROPOSER).toConstantValue({ [Kind.submit]: delegating, [FastKind.ballotOpened]: delegating });
  bind(LEADER).toConstantValue({ [Kind.promise]: delegating, [FastKind.fastAccepted]: delegating });
  bind(ACCEPTOR).toConstantValue(delegatingActor);
  bind(LEARNER).toConstantValue(delegatingActor);
});

const largestBatchFirst = recovery(
  ({ votes, commandsOf }) => votes.toSorted((a, b) => commandsOf(b.value).length - commandsOf(a.value).length)[0],
);

/** A variant of Fast Paxos, with injected roles and a recovery rule. */
export const FAST_PAXOS_PLUGIN: LogKit = {
  ...FAST_PAXOS,
  protocol: (settings) =>
    replicatedLog(
      {
        name: 'plug-in/1',
        base: fastPaxosLog(),
        besides: { acceptor: (acceptor) => ({ [Kind.prepare]: acceptor.prepare.bind(acceptor) }) },
      },
      settings,
    ),
  parts: () => [injectedRoles, largestBatchFirst],
};
