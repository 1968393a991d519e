import { ConfigurationError, type MultiPaxosSettings } from '@synod/core';
import type { ActorClass } from './durable-actor.js';
import { RegisteredClass } from './registered-class.js';

/** Actor classes by their stored names. */
export type ActorClasses = Readonly<Record<string, ActorClass>>;

/** Options of `durableActors`. All times are in ms. They may differ between nodes; an actor's owner applies its own. */
export interface DurableActorsOptions<Actors extends ActorClasses = ActorClasses> {
  /** The actor classes. State is stored under these keys, so a class can be renamed but its key cannot. */
  readonly actors: Actors;
  /** The name of the group that stores the actors. Default: `actors`. */
  readonly name?: string;
  /** The time after which a running method is abandoned. Default: 30,000. */
  readonly turnTimeout?: number;
  /** The number of times that a message or timer may fail before it becomes a dead letter. Default: 12. */
  readonly maxAttempts?: number;
  /** The delay before the second attempt of a message or timer. It doubles with each further attempt. Default: 1,000. */
  readonly minBackoff?: number;
  /** The longest delay between two attempts. Default: 300,000. */
  readonly maxBackoff?: number;
  /** The number of messages that one actor's inbox holds. Default: 10,000. */
  readonly maxInboxMessages?: number;
  /** The estimated memory for the state, messages and timers of all actors. Default: 1 GiB. */
  readonly maxStoredBytes?: number;
  /** The options of the group's `multiPaxos`. */
  readonly log?: MultiPaxosSettings;
}

const DEFAULTS = {
  turnTimeout: 30_000,
  maxAttempts: 12,
  minBackoff: 1000,
  maxBackoff: 300_000,
  maxInboxMessages: 10_000,
  maxStoredBytes: 1024 ** 3,
};
/** The longest delay of a platform timer. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;
/** Names that the client has besides the actor classes, or that would make it look like a promise. */
const RESERVED_NAMES = ['deadLetters', 'stats', 'then'];

/** Validated options, with their defaults. */
export interface ResolvedOptions extends Readonly<typeof DEFAULTS> {
  readonly name: string;
  readonly classes: ReadonlyMap<string, RegisteredClass>;
}

const badOption = (problem: string): ConfigurationError => new ConfigurationError('BAD_OPTION', `durableActors: ${problem}`);

/** Throws `ConfigurationError` (`BAD_OPTION`, `BAD_ACTOR`). */
export const resolveOptions = (options: DurableActorsOptions): ResolvedOptions => {
  const { actors, name = 'actors', log: _, ...given }: Partial<DurableActorsOptions> = options ?? {};
  const numbers: Record<string, number> = { ...DEFAULTS };
  for (const [option, value] of Object.entries(given)) {
    if (!Object.hasOwn(DEFAULTS, option))
      throw badOption(`there is no option ${option}. The options are actors, name, log, ${Object.keys(DEFAULTS).join(', ')}`);
    if (value === undefined) continue;
    const max = option === 'maxStoredBytes' ? Number.MAX_SAFE_INTEGER : MAX_TIMEOUT_MS;
    if (!Number.isInteger(value) || value < 1 || value > max)
      throw badOption(`${option} is ${String(value)}. Use an integer from 1 to ${max}`);
    numbers[option] = value;
  }
  if (typeof actors !== 'object' || actors === null || Array.isArray(actors) || Object.keys(actors).length === 0)
    throw badOption('actors names no class. Pass an object such as { Order, Account }');
  const classes = new Map<string, RegisteredClass>();
  for (const [key, type] of Object.entries(actors)) {
    if (!/^[A-Za-z]\w{0,63}$/.test(key) || RESERVED_NAMES.includes(key))
      throw badOption(`an actor is named ${JSON.stringify(key)}. Use an identifier other than ${RESERVED_NAMES.join(', ')}`);
    const twin = [...classes.values()].find((actorClass) => actorClass.type === type);
    if (twin !== undefined) throw badOption(`${twin.name} and ${key} are the same class, so send could not choose. Make one a subclass`);
    classes.set(key, new RegisteredClass(key, type));
  }
  return { ...(numbers as typeof DEFAULTS), name, classes };
};
