import type { NodeTimeouts } from '@synod/core';
import { ConfigurationError, ProtocolPart, type ReplicatedClient, type ReplicatesStateMachine, type StateMachinePart } from '@synod/core';
import { admitted, CallClient, type ClientPort, codecsOf, machineProtocolPart } from '@synod/core/consensus';
import { checkOf, initialChunksOf, isReplicatedValue, refuseDeadlines, supportedFormatWire, withNodeRetry } from '@synod/core/internal';
import { Acceptor } from './acceptor/acceptor.js';
import { checkKeys, classesOf, KEYS, type Keys, touchedBy, touchedByPayload } from './conflict-keys.js';
import { statusOf } from './gauges.js';
import { Leader } from './leader/leader.js';
import { Learner } from './learner/learner.js';
import type { AcceptorMessage, Settled } from './messages.js';
import { type EPaxosSettings, fitToFrameSize, withDefaults } from './options.js';
import { checkRoles, type Placement, placementOf } from './placement.js';
import { StateSalvage } from './state-salvage.js';
import { acceptorWire, laterLeaderWire, leaderWire, learnerWire, senders } from './wire.js';

/** The default key functions: every operation touches the same key. */
const ONE_KEY: Keys = { command: () => '', query: () => '' };
const ONE_CLASS = classesOf('');

/**
 * Egalitarian Paxos (Moraru, Andersen and Kaminsky, There Is More Consensus in Egalitarian Parliaments): leaderless state machine
 * replication, in which each node leads the commands of its own callers. Only interfering commands are ordered. `keys` determines which
 * commands interfere; without it, all do.
 *
 * Every node of the group has all roles: `leader`, `acceptor` and `learner`. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export function epaxos<Command, Result, Query, Answer>(
  machine: StateMachinePart<Command, Result, Query, Answer>,
  keys?: Keys<Command, Query>,
  settings?: EPaxosSettings,
): ProtocolPart<ReplicatedClient<Command, Result, Query, Answer>>;
/**
 * Egalitarian Paxos for `replicated({ protocol: epaxos() })`, which supplies the state machine. The `keys` functions receive each call as
 * `[name, argument]`.
 */
export function epaxos(keys?: Keys<NamedCall, NamedCall>, settings?: EPaxosSettings): ProtocolPart<ReplicatesStateMachine>;
export function epaxos(...given: readonly unknown[]): ProtocolPart<unknown> {
  const machine = given[0] === undefined && isKeys(given[1]) ? MISSING_MACHINE : isPart(given[0]) ? given[0] : undefined;
  const [keys, settings = {}] = (machine === undefined ? given : given.slice(1)) as [Keys?, EPaxosSettings?];
  const checked = withDefaults(settings);
  if (keys !== undefined) checkKeys(keys as Partial<Keys>);
  const keyFunctions = keys ?? ONE_KEY;
  const part = machineProtocolPart(machine ?? 'of the group', {
    scope: '@synod/epaxos',
    placement: placementOf,
    options: (maxFrameBytes: number, _: Placement, timeouts: NodeTimeouts) =>
      fitToFrameSize(withNodeRetry(checked, settings, timeouts), maxFrameBytes),
    roles: {
      leader: (context, effects, placement, options, replicated) => {
        const { command } = codecsOf(replicated);
        return new Leader(context, effects, placement, options, (payload) =>
          keys === undefined ? ONE_CLASS : touchedByPayload(keys, command, payload),
        );
      },
      acceptor: (context, effects, placement, options, replicated) =>
        admitted<AcceptorMessage>(
          new Acceptor(context, effects, placement, options, isReplicatedValue(replicated), (format) =>
            initialChunksOf(replicated, format, options.commandBytes),
          ),
        ),
      learner: (context, effects, placement, options, replicated) =>
        new Learner(context, effects, placement, options, replicated, codecsOf(replicated), keys !== undefined),
    },
    protocol({ quorum }, { commandBytes }, actors, replicated) {
      refuseDeadlines(replicated, 'EPaxos');
      return {
        name: 'epaxos/1',
        entry: 'leader',
        roles: [
          { name: 'leader', messages: leaderWire, senders: senders.leader, later: laterLeaderWire, onClients: true, actor: actors.leader },
          {
            name: 'acceptor',
            messages: acceptorWire,
            senders: senders.acceptor,
            later: supportedFormatWire,
            onClients: false,
            actor: actors.acceptor,
          },
          { name: 'learner', messages: learnerWire, senders: senders.learner, onClients: false, savesState: true, actor: actors.learner },
        ],
        validate: checkRoles,
        fingerprint: () => `epaxos ${quorum.fingerprint}`,
        client(port: ClientPort) {
          const client = new CallClient(port, codecsOf(replicated), {
            validate: checkOf(port, replicated),
            commandBytes,
            details: (type, value) => touchedBy(type, keyFunctions, value),
            mayLook: true,
          });
          port.replies$.subscribe({
            next: (message) => client.settled(message as Settled),
            complete: () => {
              client.stop();
              replicated.onDisk?.close();
            },
          });
          return client;
        },
        salvage(purpose) {
          if (purpose === 'read') return new StateSalvage(replicated);
          throw new ConfigurationError(
            'NO_SALVAGE',
            'an EPaxos group cannot be restored from copies of data. Read them one at a time with readData',
          );
        },
        status: statusOf,
      };
    },
  });
  return new ProtocolPart((module) => {
    part.load(module);
    module.bind(KEYS).toConstantValue(keyFunctions);
  });
}

/**
 * A placeholder for the state machine argument, used when an untyped caller passes keys but no machine. Validation then rejects it like any
 * other invalid machine.
 */
const MISSING_MACHINE = {} as StateMachinePart<unknown, unknown, unknown, unknown>;

const isKeys = (given: unknown): boolean => typeof given === 'object' && given !== null && 'command' in given;

/** A call of a `replicated` value: the name of the command or read, and its argument. */
type NamedCall = readonly [name: string, argument?: unknown];

/**
 * Returns true if the argument is a state machine module. Checks its shape instead of its class, so that modules from another copy of the
 * package are accepted too.
 */
const isPart = (given: unknown): given is StateMachinePart<unknown, unknown, unknown, unknown> =>
  typeof given === 'object' && given !== null && 'load' in given;
