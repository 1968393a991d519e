import { filterByGlob } from '../store/glob.js';
import { Failure, type Reply } from '../store/reply.js';
import type { Kind } from '../store/subscription-counts.js';
import { containerOf, type LocalCommand, type LocalHandler, localCommandsOf } from './local-command.js';
import type { ServerState } from './server-state.js';

const NO_REPLICA = new Failure(
  'ERR this node has no replica of the store and receives no messages: subscribe at a member with the role learner',
);

/** The events that Sentinel clients subscribe to, at any node. The store publishes none of them. */
const SENTINEL_EVENT = /^(\+?switch-master|(\[-\+\]|[-+])([so]down|slave|sentinel|slave-reconf-done))$/;

const subscribing =
  (kind: Kind): LocalHandler =>
  (names, session, { pubsub, availability }) => {
    const isLocal = names.every((name) => SENTINEL_EVENT.test(name));
    if (!isLocal && !availability.hasReplica) return NO_REPLICA;
    return pubsub.change(session, 'subscribe', kind, names, isLocal);
  };

/** Returns the handler for UNSUBSCRIBE or PUNSUBSCRIBE. Without names, it ends all subscriptions of that kind. */
const unsubscribing =
  (kind: Kind): LocalHandler =>
  (names, session, { pubsub }) =>
    pubsub.change(session, 'unsubscribe', kind, names);

/** Wraps a PUBSUB subcommand in a linearizable read, so that the replica first sees every subscription that any node has confirmed. */
const counting =
  (answer: (args: readonly string[], door: ServerState) => Reply): LocalHandler =>
  (args, _session, door) =>
    door.cluster === undefined ? answer(args, door) : door.backend.client.query([]).then(() => answer(args, door));

const command = localCommandsOf('pubsub');

/** The pub/sub commands that the server handles: (P)SUBSCRIBE, (P)UNSUBSCRIBE and PUBSUB. */
export const SUBSCRIPTION_COMMANDS: readonly LocalCommand[] = [
  command('SUBSCRIBE', -2, 'pubsub', subscribing('channels'), 'subscribes to channels'),
  command('UNSUBSCRIBE', -1, 'pubsub', unsubscribing('channels'), 'unsubscribes from channels'),
  command('PSUBSCRIBE', -2, 'pubsub', subscribing('patterns'), 'subscribes to all channels that match patterns'),
  command('PUNSUBSCRIBE', -1, 'pubsub', unsubscribing('patterns'), 'unsubscribes from patterns'),
  containerOf('pubsub')('PUBSUB', 'counts the subscriptions of all nodes', [
    {
      name: 'CHANNELS',
      arity: -2,
      run: counting(([pattern = '*'], { pubsub }) => filterByGlob([...pubsub.names('channels')], pattern, (name) => name)),
    },
    { name: 'NUMSUB', arity: -2, run: counting((names, { pubsub }) => names.flatMap((name) => [name, pubsub.count(name)])) },
    { name: 'NUMPAT', arity: 2, run: counting((_args, { pubsub }) => pubsub.names('patterns').size) },
  ]),
];

/** The commands that a subscribed RESP2 client may send. It could not distinguish other replies from messages. */
export const ALLOWED_WHILE_SUBSCRIBED = /^(P?(UN)?SUBSCRIBE|PING|QUIT|RESET)$/;
