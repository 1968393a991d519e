import { catchError, concat, defer, ignoreElements, type Observable, of, throwError } from 'rxjs';
import { type Journal, storageFailure } from '../../actor/durability-gate.js';
import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { list, structure, text, trailing } from '../../encoding/field-codecs.js';
import { FOUNDER_GENERATION } from '../../replication/log/membership.js';
import type { Recovered } from '../../storage/storage.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import { ALL_ROLES } from '../../wiring/topology.js';
import type { InitialTopology } from '../directory/initial-topology.js';
import { pendingStartOf } from '../directory/started-groups.js';
import type { TopologyResponse } from '../messages/directory.js';
import { dataAtFirstStart, LOST_GROUPS_KEY } from './stored-identity.js';

interface GroupRecord {
  readonly lost: readonly string[];
  /** Releases up to 0.14 ignore it. */
  readonly added?: readonly string[] | undefined;
}

/** The format of the record, since 42982981. Readers ignore further bytes. */
const recordField = structure<GroupRecord>({ lost: list(text, 4), added: trailing(list(text, 4)) });

/**
 * Emits `initial` with the groups that the node must not found. (`RULES.md` §10)
 *
 * - Lost: an empty node that its cluster knows with other data records all groups of its program.
 * - Added: an initial voter that has run before records a group of which it has no data, if the cluster's members have changed.
 *
 * The record is durable before any actor writes, so after a crash the node either has it, or comes to the same conclusion again.
 */
export const withLostGroups$ = (
  initial: InitialTopology,
  recovered: Recovered,
  groups: readonly ResolvedGroup[],
  journal: Pick<Journal, 'checkpoint'>,
): Observable<InitialTopology> => {
  const [record] = recovered.roles.get(LOST_GROUPS_KEY)?.checkpoint ?? [];
  const stored = record === undefined ? { lost: [] } : decodeField(recordField, record);
  const { self, topology } = initial.identity;
  const pending = pendingStartOf(groups, initial.before?.groups ?? [])?.groups ?? [];
  const hasVotedBefore = dataAtFirstStart(recovered) === undefined && topology.playing('acceptor').includes(self);
  const isAdded = (group: string): boolean => hasVotedBefore && !stored.lost.includes(group) && !recovered.roles.has(`${group}/acceptor`);
  const lost = new Set([...stored.lost, ...(hasLostData(initial, recovered) ? groups.map(({ group }) => group.name) : [])]);
  const added = new Set([...(stored.added ?? []), ...pending.filter(isAdded)]);
  // Without a log that could start them, the groups form as any other.
  const addedGroups = pending.filter((group) => added.has(group));
  const sets = { ...(lost.size > 0 && { lostGroups: lost }), ...(addedGroups.length > 0 && { addedGroups: new Set(addedGroups) }) };
  const result$ = of(Object.keys(sets).length === 0 ? initial : { ...initial, identity: { ...initial.identity, ...sets } });
  if (lost.size === stored.lost.length && added.size === (stored.added?.length ?? 0)) return result$;
  const bytes = encodeField(recordField, { lost: [...lost], added: added.size > 0 ? [...added] : undefined });
  const write$ = defer(() => journal.checkpoint(LOST_GROUPS_KEY, recovered.position, [bytes])).pipe(
    catchError((error) => throwError(() => storageFailure('write a checkpoint to', error))),
    ignoreElements(),
  );
  return concat(write$, result$);
};

const hasLostData = ({ identity: { self }, reply }: InitialTopology, recovered: Recovered): boolean =>
  reply !== undefined && dataAtFirstStart(recovered) === 'nothing' && knowsOtherData(reply, self, recovered.generation);

/** True if the node starts empty, and no reply has shown earlier data. That is no proof, so only advice may depend on it. */
export const mayBeNew = ({ identity, reply }: InitialTopology, recovered: Recovered): boolean =>
  dataAtFirstStart(recovered) === 'nothing' && (reply === undefined || !knowsOtherData(reply, identity.self, recovered.generation));

/** A node advertises its address, and answers as an acceptor, only after it has written to its storage. So both prove earlier data. */
const knowsOtherData = ({ data, places, groups }: TopologyResponse, self: string, generation: string): boolean => {
  if (data?.requesterData !== undefined) return data.requesterData !== generation;
  const entries = groups.flatMap(({ membership }) => membership.newest.members).filter(({ node }) => node === self);
  return (
    places.some(({ node }) => node === self) ||
    // An initial member without a vote is listed even if it has never started.
    entries.some(({ data, roles }) => data !== FOUNDER_GENERATION || roles.includes('acceptor') || roles.includes(ALL_ROLES))
  );
};
