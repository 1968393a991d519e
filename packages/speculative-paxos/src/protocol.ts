import type { NodeTimeouts } from '@synod/core';
import { ConfigurationError, type ProtocolPart, type ReplicatedClient, type StateMachinePart } from '@synod/core';
import { admitted, CallClient, type CallSettled, type ClientPort, codecsOf, machineProtocolPart } from '@synod/core/consensus';
import { checkOf, refuseDeadlines, withNodeRetry } from '@synod/core/internal';
import { Acceptor } from './acceptor/acceptor.js';
import { statusOf } from './gauges.js';
import type { AcceptorMessage } from './messages.js';
import { fitToFrameSize, type SpeculativePaxosSettings, withDefaults } from './options.js';
import { Proposer } from './proposer/proposer.js';
import { checkRoles, type Placement, placementOf } from './view-quorums.js';
import { acceptorWire, laterWire, proposerWire, senders } from './wire.js';

/**
 * Speculative Paxos (Ports, Li, Liu, Sharma and Krishnamurthy, Designing Distributed Systems Using Approximate Synchrony in Data Center
 * Networks): state machine replication in which each node executes a command as soon as it arrives, and rolls it back if most nodes
 * received the commands in a different order.
 *
 * The state machine must support rollback through `snapshot` and `restore`. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const speculativePaxos = <Command, Result, Query, Answer>(
  machine: StateMachinePart<Command, Result, Query, Answer>,
  settings: SpeculativePaxosSettings = {},
): ProtocolPart<ReplicatedClient<Command, Result, Query, Answer>> => {
  const checked = withDefaults(settings);
  return machineProtocolPart(machine, {
    scope: '@synod/speculative-paxos',
    placement: placementOf,
    options: (maxFrameBytes: number, { members }: Placement, timeouts: NodeTimeouts) =>
      fitToFrameSize(withNodeRetry(checked, settings, timeouts), maxFrameBytes, members.length),
    roles: {
      proposer: (context, effects, placement, options) => new Proposer(context, effects, placement, options),
      acceptor: (context, effects, placement, options, replicated) => {
        const acceptor = new Acceptor(context, effects, placement, options, replicated, codecsOf(replicated));
        // In format 8, an `undo` that finds objects by identity would make the replicas diverge silently.
        if (acceptor.hasLegacyValue && replicated.undo !== undefined && settings.upgrade === undefined)
          throw new ConfigurationError(
            'BAD_OPTION',
            `speculativePaxos: the value of group ${context.self.group} must switch from format 7 to 8, which stores copies of a command's objects. Check that "undo" finds objects by key or position, and not by identity. Then set upgrade: 'automatic'. The value is unchanged`,
          );
        return admitted<AcceptorMessage>(acceptor);
      },
    },
    protocol({ quorum }, { commandBytes }, actors, replicated) {
      refuseDeadlines(replicated, 'Speculative Paxos');
      if (replicated.onDisk !== undefined)
        throw new ConfigurationError(
          'BAD_STATE_MACHINE',
          'the state machine has onDisk, and after a crash Speculative Paxos could not roll back the commands in its files. Use multiPaxos() or fastPaxos() for it',
        );
      return {
        name: 'speculative-paxos/1',
        entry: 'proposer',
        roles: [
          {
            name: 'proposer',
            messages: proposerWire,
            senders: senders.proposer,
            later: laterWire.proposer,
            onClients: true,
            actor: actors.proposer,
          },
          {
            name: 'acceptor',
            messages: acceptorWire,
            senders: senders.acceptor,
            later: laterWire.acceptor,
            onClients: false,
            hearsBroadcasts: true,
            savesState: true,
            actor: actors.acceptor,
          },
        ],
        validate: checkRoles,
        fingerprint: () => `speculative ${quorum.fingerprint}`,
        client(port: ClientPort) {
          // A replica's current state may be rolled back, so every query waits until its position in the log is chosen.
          const client = new CallClient(port, codecsOf(replicated), {
            validate: checkOf(port, replicated),
            commandBytes,
            details: () => undefined,
            mayLook: false,
          });
          port.replies$.subscribe({
            next: (message) => client.settled(message as CallSettled<undefined>),
            complete: () => client.stop(),
          });
          return client;
        },
        status: statusOf,
      };
    },
  });
};
