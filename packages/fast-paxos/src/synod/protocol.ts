import type { NodeTimeouts, ProtocolPart, SynodClient } from '@synod/core';
import { admitted } from '@synod/core/consensus';
import type { ProtocolStatus } from '@synod/core/internal';
import { checkedCodec, fitted, owningBallots, protocolPart, withNodeRetry } from '@synod/core/internal';
import { decreeClient } from '@synod/core/synod';
import { crashesTolerated } from '../quorums.js';
import { Acceptor } from './acceptor.js';
import { Coordinator } from './coordinator.js';
import { Learner } from './learner.js';
import type { AcceptorMessage, CoordinatorMessage } from './messages.js';
import { check, type FastSynodSettings, withDefaults } from './options.js';
import { checkRoles, NAME, type Placement, placementOf } from './placement.js';
import { Proposer } from './proposer.js';
import { acceptorWire, coordinatorWire, learnerWire, proposerWire, senders } from './wire.js';

/**
 * Single-decree Fast Paxos: a group that decides one value, once and irrevocably. It takes two message delays unless a different value is
 * proposed concurrently. (Lamport, Fast Paxos §2)
 *
 * The roles are `coordinator`, `acceptor`, `learner` and `proposer`, which requires a `learner` on its node. Throws `ConfigurationError`
 * (`BAD_OPTION`).
 */
export const fastSynod = <Value>(settings: FastSynodSettings<Value> = {}): ProtocolPart<SynodClient<Value>> => {
  const options = withDefaults(settings as FastSynodSettings<never>);
  const codec = checkedCodec(settings.codec, check);
  return protocolPart({
    scope: '@synod/fast-paxos/synod',
    placement: placementOf,
    options: (maxFrameBytes: number, _: Placement, timeouts: NodeTimeouts) =>
      fitted(withNodeRetry(options, settings, timeouts), settings as FastSynodSettings<never>, maxFrameBytes, check),
    roles: {
      coordinator: (...given) => owningBallots<CoordinatorMessage>(new Coordinator(...given)),
      acceptor: (...given) => admitted<AcceptorMessage>(new Acceptor(...given)),
      learner: (...given) => new Learner(...given),
      proposer: (...given) => new Proposer(...given),
    },
    protocol({ quorum }, options, actors) {
      const tolerates = crashesTolerated(quorum);
      return {
        name: NAME,
        entry: 'proposer',
        roles: [
          { name: 'coordinator', messages: coordinatorWire, senders: senders.coordinator, onClients: false, actor: actors.coordinator },
          { name: 'acceptor', messages: acceptorWire, senders: senders.acceptor, onClients: false, actor: actors.acceptor },
          { name: 'learner', messages: learnerWire, senders: senders.learner, onClients: true, actor: actors.learner },
          { name: 'proposer', messages: proposerWire, senders: senders.proposer, onClients: true, actor: actors.proposer },
        ],
        validate: checkRoles,
        fingerprint: () => `${quorum.fingerprint} uncoordinated(${options.uncoordinated})`,
        client: (port) => decreeClient(port, options, codec),
        status: ({ acceptor, coordinator, learner, proposer }): ProtocolStatus => ({
          ...acceptor,
          ...coordinator,
          ...learner,
          ...proposer,
          tolerates,
        }),
      };
    },
  });
};
