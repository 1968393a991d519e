import { ConfigError } from './config-error.js';
import { describeValue } from './describe-value.js';
import { endpointOf } from './placement.js';
import { type Environment, nonEmpty } from './variables.js';

/** The options of `startNode` with which a node that has no data looks for its cluster. */
export interface Contacts {
  readonly seeds: readonly string[];
  readonly foundWith?: readonly string[] | 'none';
  readonly namesByAddress: ReadonlyMap<string, string>;
}

interface Entry {
  readonly id: string | undefined;
  readonly address: string | undefined;
}

/** Parses ID, HOST:PORT or ID=HOST:PORT. Both fields are undefined for any other text. */
const entryOf = (text: string): Entry => {
  if (/^[\w-]+$/.test(text)) return { id: text, address: undefined };
  const [, id, address] = /^(?:([\w-]+)=)?(\w+:\/\/\S+|[^\s=]+:\d+)$/.exec(text) ?? [];
  return { id, address: address && endpointOf(address) };
};

const entriesIn = (env: Environment, name: string, isValid: (entry: Entry) => boolean, expected: string): readonly Entry[] =>
  (nonEmpty(env[name])?.replace(/,$/, '').split(',') ?? []).map((text) => {
    const entry = entryOf(text.trim());
    if (isValid(entry)) return entry;
    throw new ConfigError(`${name}: found ${describeValue(text)}; expected ${expected}`);
  });

/** Reads SYNOD_SEEDS and SYNOD_FOUND_WITH. With `allowsNames`, a name is the address of a seed on a broker. Throws `ConfigError`. */
export const contactsIn = (env: Environment, allowsNames: boolean, peers: readonly Entry[] = []): Contacts => {
  const seeds = entriesIn(
    env,
    'SYNOD_SEEDS',
    ({ id, address }) => address !== undefined || (allowsNames && id !== undefined),
    'HOST:PORT or ID=HOST:PORT for each node, separated by commas, such as kv-b:7101,kv-c:7101',
  );
  const isNone = nonEmpty(env.SYNOD_FOUND_WITH) === 'none';
  const listed = entriesIn(
    isNone ? {} : env,
    'SYNOD_FOUND_WITH',
    // These words are attempts to switch the setting, and the node would wait for a peer of that name.
    ({ id, address }) => id !== undefined && (address !== undefined || !/^(none|true|false)$/i.test(id)),
    'either none, or ID or ID=HOST:PORT for each node, separated by commas, such as a,b,c,d=kv-d:7101',
  );
  const namesByAddress = new Map<string, string>();
  for (const { id, address = '' } of [...seeds, ...listed, ...peers]) {
    // A seed without an id is named after its host, as a pod of a StatefulSet is.
    const name = id ?? /^tcp:\/\/([a-z][\w-]*)/i.exec(address)?.[1];
    if (address !== '' && name !== undefined) namesByAddress.set(address, name);
  }
  const foundWith = isNone ? 'none' : listed.map(({ id, address }) => (address === undefined ? `${id}` : `${id}=${address}`));
  return { seeds: seeds.flatMap(({ id, address }) => address ?? id ?? []), namesByAddress, ...(foundWith.length > 0 && { foundWith }) };
};

/** Reads the nodes that a client asks for its cluster. It needs no ids, so SYNOD_PEERS may also name a service. Throws `ConfigError`. */
export const clientContactsIn = (env: Environment) => {
  const expected = 'ID=HOST:PORT or HOST:PORT for each node, separated by commas, such as a=shop-a:7101,b=shop-b:7101';
  const peers = entriesIn(env, 'SYNOD_PEERS', ({ id, address }) => (id ?? address) !== undefined, expected);
  const { seeds, namesByAddress } = contactsIn(env, true, peers);
  return {
    join: [...peers.flatMap(({ id, address }) => address ?? id ?? []), ...seeds],
    namesByAddress,
    members: peers.flatMap(({ id }) => id ?? []),
  };
};

/** Returns the options of a node at `address` that joins through `join` or, if those nodes are gone, through its seeds. */
export const joinContacts = ({ seeds, ...others }: Contacts, join: readonly string[], address: string | undefined) => ({
  ...others,
  join: [...join, ...seeds.filter((seed) => seed !== address)],
});

/** Reads the addresses in SYNOD_SEEDS, for the store of 0.8. */
export const seedsIn = (env: Environment, allowsNames: boolean): readonly string[] => contactsIn(env, allowsNames).seeds;
