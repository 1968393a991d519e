/*
 * An instance is a slot for one command, and each member leads its own instances. As in Mencius, the number identifies the owner: with N
 * members, the one at index p owns p, p + N, p + 2N and so on.
 */

export const ownerOf = (instance: number, members: number): number => instance % members;

/** Returns the position of an instance among its owner's instances, starting at 0. */
export const indexOf = (instance: number, members: number): number => Math.floor(instance / members);

export const instanceOf = (owner: number, index: number, members: number): number => index * members + owner;

/** A set of instances, as one count per member: a count of n stands for that member's first n instances. */
export type Prefixes = readonly number[];

export const emptyPrefixes = (members: number): number[] => new Array<number>(members).fill(0);

export const isWithin = (instance: number, prefixes: Prefixes): boolean =>
  indexOf(instance, prefixes.length) < (prefixes[ownerOf(instance, prefixes.length)] as number);

export const covers = (all: Prefixes, some: Prefixes): boolean => some.every((count, owner) => count <= (all[owner] as number));

export const union = (a: Prefixes, b: Prefixes): Prefixes => a.map((count, owner) => Math.max(count, b[owner] as number));

/** Adds the instances in `more` to the set `all`, in place, by taking the higher count for each member. */
export const extend = (all: number[], more: Prefixes): void => {
  for (let owner = 0; owner < all.length; owner++) if ((more[owner] as number) > (all[owner] as number)) all[owner] = more[owner] as number;
};

/** Adds the instance to `all`, along with all earlier instances of its owner. */
export const extendTo = (all: number[], instance: number): void => {
  const owner = ownerOf(instance, all.length);
  all[owner] = Math.max(all[owner] as number, indexOf(instance, all.length) + 1);
};
