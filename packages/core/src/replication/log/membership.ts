import { MalformedError } from '../../encoding/bytes.js';
import { blob, type Field } from '../../encoding/fields.js';

/** The placeholder generation that identifies a founding member: the data directory with which the cluster was bootstrapped. */
export const FOUNDER_GENERATION = '';

/** A member, identified by its node name and the generation of its data directory. A node that lost its data is a different member. */
export interface Member {
  readonly node: string;
  /** The generation of the member's data directory; `FOUNDER_GENERATION` for a founding member. */
  readonly data: string;
  /** The member's roles, as in a topology. `*` means all roles. */
  readonly roles: readonly string[];
  /** The member's address, as reported by its transport. Empty while it is unknown. */
  readonly at: string;
}

/** A quorum rule as plain JSON, from which every node can build the quorum system. */
export interface QuorumRule {
  readonly name: string;
  /** The rule's arguments other than the acceptors, if any. */
  readonly given?: unknown;
}

/** A cluster configuration: the members and their roles, from some log slot on. */
export interface Configuration {
  /** The number of membership changes so far. */
  readonly version: number;
  /** The number of membership changes that changed the acceptors. Each ballot belongs to one era. */
  readonly era: number;
  readonly members: readonly Member[];
  /**
   * Dependent groups: groups without their own log that have shared this membership since the first change. A group that was not listed
   * then keeps its state elsewhere, and is unaffected.
   */
  readonly followers?: readonly string[];
  /** The quorum rule. Absent until it is first changed, in which case the group's configured rule applies. From format 4 on. */
  readonly quorums?: QuorumRule | undefined;
  /**
   * The description of the group's initial quorums, present together with `quorums`. The group's id in frames permanently depends on it.
   */
  readonly began?: string | undefined;
}

/**
 * The known configurations that are still relevant, at most two at a time. Its facts stay true forever, whichever node reports them, so it
 * is sent and replaced as a whole. (`consensus/RULES.md` §4.5)
 */
export interface Membership {
  readonly newest: Configuration;
  /** The configuration of the previous era. Undefined before the first change. */
  readonly before?: Configuration | undefined;
  /**
   * The last era whose reconfiguration is known to be complete: everything chosen in ballots of earlier eras is below `floor`, and all
   * slots below `floor` are in durable snapshots of this era's members. The acceptors of earlier eras are no longer needed.
   */
  readonly settled: { readonly era: number; readonly floor: number };
}

/** Returns true if `a` is more up to date than `b`. */
export const isNewer = (a: Membership, b: Membership): boolean =>
  a.newest.version > b.newest.version || (a.newest.version === b.newest.version && a.settled.era > b.settled.era);

// Memberships are encoded as JSON: they are rarely sent, and a later version may add fields that this one forwards without reading.

const utf8 = new TextEncoder();

export const encodeMembership = (membership: Membership): Uint8Array => utf8.encode(JSON.stringify(membership));

/** Decodes and validates a membership. Throws `MalformedError`. */
export const decodeMembership = (bytes: Uint8Array): Membership => {
  const found = parsed(bytes, 'the membership is not valid JSON');
  if (!isMembership(found)) throw new MalformedError('invalid membership description');
  return found;
};

const parsed = (bytes: Uint8Array, otherwise: string): unknown => {
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    throw new MalformedError(otherwise);
  }
};

const isIndex = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;

const isMember = (value: unknown): value is Member => {
  const { node, data, roles, at } = (value ?? {}) as Partial<Member>;
  return (
    [node, data, at].every((text) => typeof text === 'string') && Array.isArray(roles) && roles.every((role) => typeof role === 'string')
  );
};

const isRule = (value: unknown): boolean => value === undefined || typeof (value as QuorumRule | null)?.name === 'string';

const isConfiguration = (value: unknown): value is Configuration => {
  const { version, era, members, quorums, began = '', followers = [] } = (value ?? {}) as Partial<Configuration>;
  return (
    isIndex(version) &&
    isIndex(era) &&
    Array.isArray(members) &&
    members.every(isMember) &&
    isRule(quorums) &&
    typeof began === 'string' &&
    Array.isArray(followers) &&
    followers.every((group) => typeof group === 'string')
  );
};

const isMembership = (value: unknown): value is Membership => {
  const { newest, before, settled } = (value ?? {}) as Partial<Membership>;
  return isConfiguration(newest) && (before === undefined || isConfiguration(before)) && isIndex(settled?.era) && isIndex(settled?.floor);
};

/** Codec for a message field that holds a quorum rule. */
export const ruleField: Field<QuorumRule> = {
  size: (rule) => blob.size(utf8.encode(JSON.stringify(rule))),
  write: (rule, writer) => blob.write(utf8.encode(JSON.stringify(rule)), writer),
  read(reader) {
    const rule = parsed(blob.read(reader), 'the quorums are not valid JSON');
    if (rule === undefined || !isRule(rule)) throw new MalformedError('invalid quorum description');
    return rule as QuorumRule;
  },
};

/** Codec for a message field that holds a membership. */
export const membershipField: Field<Membership> = {
  size: (membership) => blob.size(encodeMembership(membership)),
  write: (membership, writer) => blob.write(encodeMembership(membership), writer),
  read: (reader) => decodeMembership(blob.read(reader)),
};
