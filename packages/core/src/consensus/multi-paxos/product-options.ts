import { ContainerModule } from 'inversify';
import { ConfigurationError } from '../../errors.js';
import { ProtocolPart, type ReplicatesStateMachine } from '../../wiring/group.js';
import { GroupWarning } from '../../wiring/group-warning.js';
import { PROTOCOL } from '../../wiring/protocol.js';
import { multiPaxos } from './protocol.js';
import type { MultiPaxosSettings } from './shared/options.js';

const PART_AS_OPTIONS_PROBLEM =
  'a part is given in place of the options, where it is ignored. Put the options first, even if they are empty: ({}, part). If the group has already served, remove the part instead';

/** The options by which the user of a product, such as durable actors, selects its protocol. */
interface ProtocolChoice {
  readonly protocol: ProtocolPart<ReplicatesStateMachine> | undefined;
  /** The settings of the default protocol, `multiPaxos`. */
  readonly settings: MultiPaxosSettings | undefined;
  /** The name of the product's option that holds `settings`. */
  readonly settingsOption?: string;
}

/**
 * Returns the protocol part for the group of a product, which needs one log in a total order. `owner` names the product in messages, and
 * `reason` explains that need. Throws `ConfigurationError` (`BAD_OPTION`), as does a node whose protocol has no such log.
 */
export const productProtocol = (
  owner: string,
  reason: string,
  { protocol, settings, settingsOption }: ProtocolChoice,
): ProtocolPart<ReplicatesStateMachine> => {
  if (protocol === undefined) return multiPaxos(settings);
  const refuse = (problem: string): never => {
    throw new ConfigurationError('BAD_OPTION', `${owner}: ${problem}`);
  };
  if (typeof protocol?.load !== 'function')
    refuse(`protocol is ${protocol === null ? 'null' : `of type ${typeof protocol}`}. Pass the result of a call, such as fastPaxos()`);
  if (settings !== undefined)
    refuse(`${settingsOption} configures only the default protocol. Pass its options to your protocol instead, as in fastPaxos({ … })`);
  return new ProtocolPart((options) => {
    // Exactly the protocols with a totally ordered log can stream their state, so `givesState` serves as the test.
    options.onActivation(PROTOCOL, (_context, built) =>
      built.givesState === true
        ? built
        : refuse(`${built.name} has no totally ordered log, ${reason}. Use multiPaxos(), fastPaxos() or a protocol from replicatedLog(…)`),
    );
    return protocol.load(options);
  });
};

/**
 * Returns the parts that follow a product's `options`. As the callback of `map`, its factory receives an index instead. A part in place of
 * the options stays ignored, because a group may have formed without it, and causes a startup warning.
 */
export const productParts = (rest: ContainerModule[] | [index: number, ...unknown[]], options?: object): ContainerModule[] => [
  ...(typeof rest[0] === 'number' ? [] : (rest as ContainerModule[])),
  ...(options instanceof ContainerModule ? [new GroupWarning(PART_AS_OPTIONS_PROBLEM)] : []),
];
