import type { ProtocolStatus } from '../../status/closed-status.js';
import type { ProtocolPart } from '../../wiring/group.js';
import type { NodeTimeouts } from '../../wiring/node-timeouts.js';
import { withNodeRetry } from '../../wiring/node-timeouts.js';
import type { Topology } from '../../wiring/topology.js';
import { admitted } from '../enrolment/voter-admission.js';
import { acceptorChangeRefusal } from '../membership/dependent-groups.js';
import { protocolPart } from '../protocol-part-builder.js';
import type { Quorums } from '../quorum.js';
import { Acceptor } from './acceptor/acceptor.js';
import { decreeClient, type SynodClient } from './client/decree-client.js';
import { Learner } from './learner/learner.js';
import type { AcceptorMessage } from './messages.js';
import { checkedCodec, checkedLearning, fitted, type SynodSettings, withDefaults } from './options.js';
import { checkRoles, type Placement, placementOf } from './placement.js';
import { enrolledProposer } from './proposer/durable-proposer.js';
import { acceptorWire, laterWire, learnerWire, proposerWire, senders } from './wire.js';

/** Options of `synod()`. */
export type SynodParts<Value> = SynodSettings<Value> & {
  /**
   * Name of a log group on the same nodes whose membership this group follows. Defaults to the deployment's only log group. If there is no
   * log group, or there are several and none is named, this group keeps the cluster's initial members.
   */
  readonly membersOf?: string;
};

/**
 * Single-decree Paxos (the Synod): a group that decides one value permanently. (Lamport, The Part-Time Parliament §2; Paxos Made Simple §2)
 * Roles: `proposer`, `acceptor`, `learner`. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const synod = <Value>(parts: SynodParts<Value> = {}): ProtocolPart<SynodClient<Value>> => {
  const { membersOf, ...rest } = parts ?? {};
  // If an untyped caller passes null or another falsy value as the settings, keep it, so that validation rejects it instead of seeing `{}`.
  const settings = parts && rest;
  const options = withDefaults(settings);
  const codec = checkedCodec(settings.codec);
  const learning = checkedLearning(settings.learning);
  return protocolPart({
    scope: '@synod/core/synod',
    placement: (topology: Topology, quorums?: Quorums, joins?: boolean) => placementOf(topology, learning, quorums, joins),
    following: (placement) => ({ ...placement, follows: true }),
    options: (maxFrameBytes: number, _: Placement, timeouts: NodeTimeouts) =>
      fitted(withNodeRetry(options, settings, timeouts), settings, maxFrameBytes),
    roles: {
      proposer: enrolledProposer,
      acceptor: (...args) => admitted<AcceptorMessage>(new Acceptor(...args)),
      learner: (...args) => new Learner(...args),
    },
    protocol: ({ quorum, quorumsOf }, options, actors) => ({
      name: 'synod/2',
      // Client calls go to the learner, not the proposer: every caller wants to learn the decision, and client-only nodes run no proposer.
      entry: 'learner',
      roles: [
        {
          name: 'proposer',
          messages: proposerWire,
          senders: senders.proposer,
          later: laterWire.proposer,
          onClients: false,
          actor: actors.proposer,
        },
        {
          name: 'acceptor',
          messages: acceptorWire,
          senders: senders.acceptor,
          later: laterWire.acceptor,
          onClients: false,
          actor: actors.acceptor,
        },
        {
          name: 'learner',
          messages: learnerWire,
          senders: learning === 'all' ? senders.learner : senders.relayingLearner,
          onClients: true,
          actor: actors.learner,
        },
      ],
      follows: { group: membersOf, refuses: (acceptors, stay) => acceptorChangeRefusal(quorumsOf, acceptors, stay) },
      validate: (topology) => checkRoles(topology, learning),
      fingerprint: () =>
        `${quorum.fingerprint} ${learning === 'all' ? learning : `distinguished(${[...learning.distinguished].sort().join(',')})`}`,
      client: (port) => decreeClient(port, options, codec),
      status: ({ acceptor, proposer, learner }): ProtocolStatus => ({ ...acceptor, ...proposer, ...learner }),
    }),
  });
};
