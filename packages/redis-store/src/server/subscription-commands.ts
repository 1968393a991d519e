import { filterByGlob } from '../store/glob-matcher.js';
import { Failure, type Reply } from '../store/reply.js';
import type { Kind } from '../store/subscription-counts.js';
import { containerOf, type LocalCommand, type LocalHandler, localCommandsOf } from './local-command.js';
import type { ServerState } from './server-state.js';

const NO_REPLICA = new Failure(
  'ERR this node has no replica of the store and receives no messages: subscribe at a member with the role learner',
);

/**
 * Matches the pub/sub channels on which Redis Sentinel announces failovers and similar events. These events do not pass through the log, so any
 * node accepts subscriptions to them, even one without a replica.
 */
const SENTINEL_EVENT = /^(\+?switch-master|(\[-\+\]|[-+])([so]down|slave|sentinel|slave-reconf-done))$/;

const subscribeHandler =
  (kind: Kind): LocalHandler =>
  (names, session, { pubsub, availability }) => {
    const isLocal = names.every((name) => SENTINEL_EVENT.test(name));
    if (!isLocal && !availability.hasReplica) return NO_REPLICA;
    return pubsub.changeSubscriptions(session, 'subscribe', kind, names, isLocal);
  };

/** Returns the handler for UNSUBSCRIBE or PUNSUBSCRIBE. Without names, it ends all subscriptions of that kind. */
const unsubscribeHandler =
  (kind: Kind): LocalHandler =>
  (names, session, { pubsub }) =>
    pubsub.changeSubscriptions(session, 'unsubscribe', kind, names);

/** Wraps a PUBSUB subcommand in a linearizable read, so that the replica first sees every subscription that any node has confirmed. */
const withLinearizableRead =
  (answer: (args: readonly string[], serverState: ServerState) => Reply): LocalHandler =>
  (args, _session, serverState) =>
    serverState.cluster === undefined
      ? answer(args, serverState)
      : serverState.backend.client.query([]).then(() => answer(args, serverState));

const command = localCommandsOf('pubsub');

export const SUBSCRIPTION_COMMANDS: readonly LocalCommand[] = [
  command('SUBSCRIBE', -2, 'pubsub', subscribeHandler('channels'), 'subscribes to channels'),
  command('UNSUBSCRIBE', -1, 'pubsub', unsubscribeHandler('channels'), 'unsubscribes from channels'),
  command('PSUBSCRIBE', -2, 'pubsub', subscribeHandler('patterns'), 'subscribes to all channels that match patterns'),
  command('PUNSUBSCRIBE', -1, 'pubsub', unsubscribeHandler('patterns'), 'unsubscribes from patterns'),
  containerOf('pubsub')('PUBSUB', 'counts the subscriptions of all nodes', [
    {
      name: 'CHANNELS',
      arity: -2,
      run: withLinearizableRead(([pattern = '*'], { pubsub }) =>
        filterByGlob([...pubsub.subscribedNames('channels')], pattern, (name) => name),
      ),
    },
    {
      name: 'NUMSUB',
      arity: -2,
      run: withLinearizableRead((names, { pubsub }) => names.flatMap((name) => [name, pubsub.countSubscribers(name)])),
    },
    { name: 'NUMPAT', arity: 2, run: withLinearizableRead((_args, { pubsub }) => pubsub.subscribedNames('patterns').size) },
  ]),
];

/**
 * The commands that a subscribed RESP2 client may send. Others are refused, because the client could not distinguish their replies from
 * published messages.
 */
export const ALLOWED_WHILE_SUBSCRIBED = /^(P?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/;
