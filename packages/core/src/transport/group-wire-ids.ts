import { hash32 } from '../encoding/hash32.js';
import { ConfigurationError } from '../errors.js';

/**
 * The data from which the numbers that identify a group in frames are computed: its name, the fingerprint of its protocol and settings, and
 * the wire versions (`MessageCodec.since`) that added message kinds after the protocol's first release.
 */
export interface GroupVersions {
  readonly name: string;
  readonly fingerprint: string;
  readonly versions: readonly number[];
}

/**
 * The numbers that identify a group in frames: a main number, and one for each version that added message kinds after the protocol's first
 * release. A node drops only the messages whose number it does not know.
 */
export interface GroupNumbers {
  readonly id: number;
  readonly later: ReadonlyMap<number, number>;
}

/**
 * Assigns the numbers that identify groups in frames, by hashing, so that nodes with the same groups compute the same numbers. Among some
 * ten thousand groups a collision is plausible, and throws `ConfigurationError` (`SAME_GROUP_NUMBER`).
 *
 * The extra numbers for message kinds added after a protocol's first release never throw: on a collision they take the next free number,
 * because a group that already holds data cannot be renamed.
 */
export const numbersOf = (groups: readonly GroupVersions[]): ReadonlyMap<string, GroupNumbers> => {
  const taken = new Map<number, string>();
  const ids = groups.map(({ name, fingerprint }) => {
    const id = hash32(`${name} ${fingerprint}`);
    const other = taken.get(id);
    if (other !== undefined) throw collisionError(other, name);
    taken.set(id, name);
    return id;
  });
  const numbers = new Map<string, GroupNumbers>();
  const byName = groups.map((group, i) => ({ ...group, id: ids[i] as number })).sort((a, b) => (a.name < b.name ? -1 : 1));
  for (const { name, fingerprint, versions, id } of byName) {
    const later = new Map<number, number>();
    for (const version of versions) {
      let number = hash32(`${name} ${fingerprint} later${version === 1 ? '' : ` ${version}`}`);
      while (taken.has(number)) number = (number + 1) >>> 0;
      taken.set(number, name);
      later.set(version, number);
    }
    numbers.set(name, { id, later });
  }
  return numbers;
};

const collisionError = (one: string, another: string): ConfigurationError =>
  new ConfigurationError(
    'SAME_GROUP_NUMBER',
    `the names of groups ${JSON.stringify(one)} and ${JSON.stringify(another)} hash to the same group number, so each would receive the messages of the other. Rename the group that has no data yet or, if it is a partition, the whole partitioned group`,
  );
