import { ConfigError } from './config-error.js';
import { describeValue } from './describe-value.js';
import { endpointOf } from './placement.js';
import { type Environment, nonEmpty } from './variables.js';

/** The options of `startNode` with which a node that has no data looks for its cluster. */
export interface Contacts {
  readonly seeds: readonly string[];
  readonly namesByAddress: ReadonlyMap<string, string>;
}

interface Entry {
  readonly id: string | undefined;
  readonly address: string | undefined;
}

/** More than any node id and address take. Later errors would quote a longer entry in full. */
const MAX_ENTRY_CHARS = 1024;

/** Parses ID, HOST:PORT or ID=HOST:PORT. Both fields are undefined for any other text. */
const entryOf = (text: string): Entry => {
  if (/^[\w-]+$/.test(text)) return { id: text, address: undefined };
  const [, id, address] = /^(?:([\w-]+)=)?(\w+:\/\/\S+|[^\s=]+:\d+)$/.exec(text) ?? [];
  return { id, address: address && endpointOf(address) };
};

const entriesIn = (env: Environment, name: string, isValid: (entry: Entry) => boolean, expected: string): readonly Entry[] =>
  (nonEmpty(env[name])?.replace(/,$/, '').split(',') ?? []).map((text) => {
    const entry = entryOf(text.trim());
    if (text.length <= MAX_ENTRY_CHARS && isValid(entry)) return entry;
    throw new ConfigError(`${name}: found ${describeValue(text)}; expected ${expected}`);
  });

/** Reads SYNOD_SEEDS. With `allowsNames`, a name is the address of a seed on a broker. Throws `ConfigError`. */
export const contactsIn = (env: Environment, allowsNames: boolean, peers: readonly Entry[] = []): Contacts => {
  const seeds = entriesIn(
    env,
    'SYNOD_SEEDS',
    ({ id, address }) => address !== undefined || (allowsNames && id !== undefined),
    'HOST:PORT or ID=HOST:PORT for each node, separated by commas, such as kv-b:7101,kv-c:7101',
  );
  const namesByAddress = new Map<string, string>();
  for (const { id, address = '' } of [...seeds, ...peers]) {
    // A seed without an id is named after its host, as a pod of a StatefulSet is.
    const name = id ?? /^tcp:\/\/([a-z][\w-]*)/i.exec(address)?.[1];
    if (address !== '' && name !== undefined) namesByAddress.set(address, name);
  }
  return { seeds: seeds.flatMap(({ id, address }) => address ?? id ?? []), namesByAddress };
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
    hasUnnamedPeers: peers.some(({ id }) => id === undefined),
  };
};

/** Returns the options of a node at `address` that joins through `join` or, if those nodes are gone, through its seeds. */
export const joinContacts = ({ seeds, ...others }: Contacts, join: readonly string[], address: string | undefined) => ({
  ...others,
  join: [...join, ...seeds.filter((seed) => seed !== address)],
});
