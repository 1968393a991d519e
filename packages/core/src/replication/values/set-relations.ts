/*
 * The methods of `Set` that need not visit every member, as ECMAScript defines them. They use only `size`, `has` and iteration, so they work
 * on a tracked set, whose uncommitted changes the native methods would miss.
 */

type AnySet = ReadonlySet<unknown>;

/** The argument of a method such as `union`: a set, a map, or any object with these members. */
interface SetLike {
  readonly size: number;
  has(member: unknown): unknown;
  keys(): Iterator<unknown>;
}

export const isSetLike = (value: unknown): value is SetLike => {
  const { size, has, keys } = Object(value) as Partial<SetLike>;
  return typeof size === 'number' && size >= 0 && typeof has === 'function' && typeof keys === 'function';
};

const membersOf = (other: SetLike): Iterable<unknown> => ({ [Symbol.iterator]: () => other.keys() });

const containsAll = (members: Iterable<unknown>, container: SetLike): boolean => {
  for (const member of members) if (!container.has(member)) return false;
  return true;
};

/** Yields the members of both sets, in the order of the smaller one. */
function* commonMembers(set: AnySet, other: SetLike): Generator<unknown, void, undefined> {
  const [members, container] = set.size <= other.size ? [set, other] : [membersOf(other), set];
  for (const member of members) if (container.has(member)) yield member;
}

export const SET_RELATIONS: Readonly<Record<string, (set: AnySet, other: SetLike) => unknown>> = {
  intersection: (set, other) => new Set(commonMembers(set, other)),
  isDisjointFrom: (set, other) => !commonMembers(set, other).some(() => true),
  isSubsetOf: (set, other) => set.size <= other.size && containsAll(set, other),
  isSupersetOf: (set, other) => set.size >= Math.trunc(other.size) && containsAll(membersOf(other), set),
};
