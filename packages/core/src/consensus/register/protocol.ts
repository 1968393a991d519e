import { ConfigurationError } from '../../errors.js';
import { type Codec, msgpack } from '../../replication/codec.js';
import { plainData } from '../../replication/values/plain-data-codec.js';
import type { ProtocolStatus } from '../../status/closed-status.js';
import type { ProtocolPart } from '../../wiring/group.js';
import type { NodeTimeouts } from '../../wiring/node-timeouts.js';
import { withNodeRetry } from '../../wiring/node-timeouts.js';
import type { ClientPort } from '../../wiring/protocol.js';
import { admitted } from '../enrolment/voter-admission.js';
import { acceptorChangeRefusal } from '../membership/dependent-groups.js';
import { needRoles, protocolPart } from '../protocol-part-builder.js';
import { Acceptor } from './acceptor/acceptor.js';
import { RegisterCallClient, type RegisterClient } from './client/register-call-client.js';
import { RequestRouter } from './client/request-router.js';
import type { AcceptorMessage, Settled } from './messages.js';
import { BUILT_IN, BUILT_IN_CHANGES, type NamedChange, type NamedQuery, versionedValue } from './named-changes.js';
import { fitToFrameSize, type RegisterOptions, type RegisterSettings, withDefaults } from './options.js';
import { type Placement, placementOf } from './placement.js';
import { type Lookup, Proposer } from './proposer/proposer.js';
import { acceptorWire, callerWire, laterWire, proposerWire, senders } from './wire.js';

/** Options of a register group, and the named functions that it offers. */
export interface RegisterParts<State> extends RegisterSettings {
  /** Codec for register values. Defaults to MessagePack. Must be the same on every node. */
  readonly codec?: Codec<State>;
  /** Named changes and queries, for callers whose node has no proposer. They must be pure, and the same on every node. */
  readonly changes?: Readonly<Record<string, NamedChange<State>>>;
  readonly queries?: Readonly<Record<string, NamedQuery<State>>>;
  /**
   * Name of a log group on the same nodes whose membership this group follows. Defaults to the deployment's only log group. If there is no
   * log group, or there are several and none is named, this group keeps the cluster's initial members.
   */
  readonly membersOf?: string;
}

/**
 * CASPaxos: one register for each key, changed in place, without a log and without a leader. Roles: `caller`, `proposer`, `acceptor`.
 * Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const register = <State>(parts: RegisterParts<State> = {}): ProtocolPart<RegisterClient<State>> => {
  const { codec = plainData<State>('value'), changes = {}, queries = {}, membersOf, ...settings } = parts;
  const options = withDefaults(settings);
  for (const name of [...Object.keys(changes), ...Object.keys(queries)])
    if (name === '' || name.startsWith(BUILT_IN))
      throw new ConfigurationError(
        'BAD_OPTION',
        `register: invalid name ${JSON.stringify(name)}. Names of changes and queries must not be empty or start with ${BUILT_IN}`,
      );
  const lookUp = createLookup({ changes, queries } as never);
  return protocolPart({
    scope: '@synod/core/register',
    placement: placementOf,
    following: (placement) => ({ ...placement, follows: true }),
    options: (maxFrameBytes: number, _: Placement, timeouts: NodeTimeouts) =>
      fitToFrameSize(withNodeRetry(options, settings, timeouts), settings, maxFrameBytes),
    roles: {
      caller: (...args) => new RequestRouter(...args),
      proposer: (context, effects, placement, options) =>
        new Proposer(context, effects, placement, options, withSizeLimit(codec as Codec<unknown>, options), lookUp),
      acceptor: (...args) => admitted<AcceptorMessage>(new Acceptor(...args)),
    },
    protocol: ({ quorum, proposers, quorumsOf }, options, actors) => ({
      name: 'register/1',
      entry: 'caller',
      roles: [
        { name: 'caller', messages: callerWire, senders: senders.caller, later: laterWire.caller, onClients: true, actor: actors.caller },
        {
          name: 'proposer',
          messages: proposerWire,
          senders: senders.proposer,
          later: laterWire.proposer,
          onClients: false,
          withCallers: true,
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
      ],
      follows: { group: membersOf, refuses: (acceptors, stay) => acceptorChangeRefusal(quorumsOf, acceptors, stay) },
      validate: (topology) => needRoles(topology, ['proposer', 'acceptor'], 'a register'),
      fingerprint: () => `${quorum.fingerprint} proposers(${proposers.join(',')}) ${options.valueBytes}`,
      client: (port) => client<State>(port, options),
      status: ({ caller, acceptor, proposer }): ProtocolStatus => ({ ...caller, ...acceptor, ...proposer }),
    }),
  });
};

/** Wraps a codec so that a change is rejected if its result is too large for a message. */
const withSizeLimit = ({ encode, decode }: Codec<unknown>, { valueBytes }: RegisterOptions): Codec<unknown> => ({
  decode,
  encode(value) {
    const bytes = encode(value);
    if (bytes.length > valueBytes) throw new RangeError(`a value of ${bytes.length} bytes; at most ${valueBytes} are allowed`);
    return bytes;
  },
});

type FunctionRegistry = Readonly<Record<string, (value: unknown, argument: never, version: number) => unknown>>;

const defaultQuery: FunctionRegistry[string] = (value, _argument, version) => versionedValue(value, version);

const createLookup = ({ changes, queries }: { readonly changes: FunctionRegistry; readonly queries: FunctionRegistry }): Lookup => {
  const argumentCodec = msgpack<never>();
  const findIn = (functionRegistry: FunctionRegistry, name: string): FunctionRegistry[string] | undefined =>
    Object.hasOwn(functionRegistry, name) ? functionRegistry[name] : undefined;
  return ({ change: changeName, query: queryName, argument: bytes }) => {
    const change = findIn(BUILT_IN_CHANGES, changeName) ?? findIn(changes, changeName);
    const query = queryName === '' ? defaultQuery : findIn(queries, queryName);
    if (change === undefined || query === undefined) return undefined;
    // Decode a fresh copy each time, because a change may mutate its argument and then run again.
    const argument = (): never => argumentCodec.decode(bytes.slice());
    return {
      change: (value, version) => change(value, argument(), version),
      query: (value, version) => (query as FunctionRegistry[string])(value, argument(), version),
    };
  };
};

const client = <State>(port: ClientPort, { valueBytes }: RegisterOptions): RegisterClient<State> => {
  const calls = new RegisterCallClient(port, valueBytes);
  port.replies$.subscribe({
    next: (message) => calls.settled(message as Settled),
    complete: () => calls.stop(),
  });
  return calls as RegisterClient<State>;
};
