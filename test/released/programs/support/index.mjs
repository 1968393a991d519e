import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { colocated, logger, MemoryNetwork, memoryStorage, memoryTransport, silentLogger, startNode } from '@synod/core';

// The programs store their data under relative paths, which must not lead into the checkout when one is run by hand.
const scratch = mkdtempDisposableSync(join(tmpdir(), 'synod-program-'));
process.chdir(scratch.path);
process.once('exit', () => scratch.remove());

/** Call options under which a busy machine changes no result. */
export const PATIENT = { deadline: 60_000 };

const FORMAT = { depth: null, breakLength: Number.POSITIVE_INFINITY, compact: true, maxArrayLength: null, maxStringLength: null };

/** Prints one result. Its label identifies it in the list of accepted differences. */
export const print = (label, value) => console.log(`${label}: ${inspect(value, FORMAT)}`);

/** Prints the result of `work`, or the name and code of its error. Messages may change between releases. */
export const printOutcome = async (label, work) => {
  try {
    print(label, await work());
  } catch ({ name, code }) {
    print(label, { thrown: name, code });
  }
};

export const startQuietNode = (options, ...parts) => startNode(options, logger(silentLogger), ...parts);

export const startSingleNode = (storage, ...parts) =>
  startQuietNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), storage, ...parts);

export const startThreeNodes = (parts, network = new MemoryNetwork()) => {
  const cluster = colocated(['a', 'b', 'c']);
  return Promise.all(cluster.nodes.map((self) => startQuietNode({ self, cluster }, memoryTransport(network), memoryStorage(), ...parts)));
};

export const stopAll = (nodes) => Promise.all(nodes.map((node) => node.stop()));

export const take = async (count, iterable) => {
  const items = [];
  for await (const item of iterable) if (items.push(item) === count) break;
  return items;
};

class Point {
  x = 3;
}

/** Values that an encoding could change or refuse. */
export const VALUES = {
  numbers: [-0, 1.5, 2 ** 53, Number.NaN, Number.NEGATIVE_INFINITY],
  bigint: 2n ** 62n,
  text: 'naïve 🙂\0',
  'absent fields': { none: null, unset: undefined },
  date: new Date('2024-02-29T12:00:00.123Z'),
  collections: new Map([[7, new Set(['b', 'a'])]]),
  bytes: Uint8Array.of(1, 255),
  'null prototype': Object.assign(Object.create(null), { key: 'value' }),
  instance: new Point(),
  function: { run() {} },
};
