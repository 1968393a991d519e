import { hash32 } from '../encoding/hash32.js';
import { ConfigurationError } from '../errors.js';

/** A group, and the `MessageCodec.since` values of the message kinds added after its protocol's release. */
export interface GroupVersions {
  readonly name: string;
  readonly fingerprint: string;
  readonly versions: readonly number[];
}

/** The wire numbers of a group: its main number, and one per version for the message kinds added after release. */
export interface GroupNumbers {
  readonly id: number;
  readonly later: ReadonlyMap<number, number>;
}

/**
 * Assigns the numbers that identify groups in frames. Nodes with the same groups compute the same numbers. Among some ten thousand groups a
 * hash collision is plausible, and throws `ConfigurationError` (`SAME_GROUP_NUMBER`). On a collision, kinds added after release take the
 * next free number instead, because the groups may hold data from before these kinds existed.
 */
export const numbersOf = (groups: readonly GroupVersions[]): ReadonlyMap<string, GroupNumbers> => {
  const taken = new Map<number, string>();
  const ids = groups.map(({ name, fingerprint }) => {
    const id = hash32(`${name} ${fingerprint}`);
    const other = taken.get(id);
    if (other !== undefined) throw sameNumber(other, name);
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

const sameNumber = (one: string, another: string): ConfigurationError =>
  new ConfigurationError(
    'SAME_GROUP_NUMBER',
    `the names of groups ${JSON.stringify(one)} and ${JSON.stringify(another)} hash to the same group number, so each would receive the messages of the other. Rename the group that has no data yet or, if it is a partition, the whole partitioned group`,
  );
