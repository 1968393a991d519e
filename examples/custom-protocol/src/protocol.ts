import type { ServiceIdentifier } from 'inversify';
import { type Codec, ConfigurationError, msgpack, NODE_IDENTITY, ProtocolPart } from 'synod';
import { type Actor, admitted, PROTOCOL, type Protocol, QUORUMS, type QuorumSystem, quorumsOf, react } from 'synod/core/consensus';
import { LIMITS } from 'synod/core/transport';
import { Acceptor } from './acceptor.ts';
import { type AtomicRegisterClient, Client } from './client.ts';
import { Coordinator } from './coordinator.ts';
import { type AcceptorMessage, acceptorWire, type CoordinatorMessage, coordinatorWire } from './messages.ts';
import { type AtomicRegisterOptions, withDefaults } from './options.ts';

const COORDINATOR = Symbol('coordinator') as ServiceIdentifier<Actor<CoordinatorMessage>>;
const ACCEPTOR = Symbol('acceptor') as ServiceIdentifier<Actor<AcceptorMessage>>;

/** Max size of a message without its value: headers, names and a tag. */
const ENVELOPE_BYTES = 4096;

/**
 * A linearizable read/write register: a group that holds one value, without a leader and without a log. Roles:
 * `coordinator`, `acceptor`. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const atomicRegister = <Value>(
  settings: Partial<AtomicRegisterOptions> = {},
  codec: Codec<Value> = msgpack(),
): ProtocolPart<AtomicRegisterClient<Value>> => {
  const options = withDefaults(settings);
  // Created for each part, so that two of them in one group are detected as two protocols.
  const QUORUM = Symbol('quorum') as ServiceIdentifier<QuorumSystem>;
  return new ProtocolPart(({ bind }) => {
    bind(QUORUM)
      .toDynamicValue((context) =>
        quorumsOf(context.get(NODE_IDENTITY).topology.playing('acceptor'), context.get(QUORUMS, { optional: true })),
      )
      .inSingletonScope();
    bind(COORDINATOR).toResolvedValue(
      (quorum) => react<CoordinatorMessage>((context, effects) => new Coordinator(context, effects, quorum, options)),
      [QUORUM],
    );
    bind(ACCEPTOR).toResolvedValue(
      (quorum) =>
        react<AcceptorMessage>((context, effects) =>
          admitted<AcceptorMessage>(new Acceptor(context, effects, { acceptors: quorum.members, quorum }, options)),
        ),
      [QUORUM],
    );
    bind(PROTOCOL)
      .toResolvedValue((quorum, { maxFrameBytes }) => protocol(quorum, codec, maxFrameBytes - ENVELOPE_BYTES), [QUORUM, LIMITS])
      .inSingletonScope();
  });
};

const protocol = <Value>(quorum: QuorumSystem, codec: Codec<Value>, valueBytes: number): Protocol<AtomicRegisterClient<Value>> => ({
  name: 'example-atomic-register/1',
  entry: 'coordinator',
  roles: [
    { name: 'coordinator', messages: coordinatorWire, onClients: true, actor: COORDINATOR },
    { name: 'acceptor', messages: acceptorWire, onClients: false, actor: ACCEPTOR },
  ],
  validate(topology) {
    if (topology.playing('acceptor').length === 0)
      throw new ConfigurationError('MISSING_ROLE', 'no node of the topology has the role acceptor, but a register needs at least one');
  },
  fingerprint: () => quorum.fingerprint,
  client: (port) => new Client(port, codec, valueBytes),
  status: ({ acceptor, coordinator }) => ({ ...acceptor, ...coordinator }),
});
