import { catchError, concat, defer, ignoreElements, type Observable, of, throwError } from 'rxjs';
import { type Journal, storageFailure } from '../../actor/durability-gate.js';
import { decodeField, encodeField } from '../../encoding/field-bytes.js';
import { list, text } from '../../encoding/field-codecs.js';
import { FOUNDER_GENERATION } from '../../replication/log/membership.js';
import type { Recovered } from '../../storage/storage.js';
import { ALL_ROLES } from '../../wiring/topology.js';
import type { InitialTopology } from '../directory/initial-topology.js';
import type { TopologyResponse } from '../messages/directory.js';
import { dataAtFirstStart, LOST_GROUPS_KEY } from './stored-identity.js';

/** The format of the record, since 42982981: the names of the groups. Readers ignore further bytes. */
const groupsField = list(text, 4);

/**
 * Emits `initial` with the groups whose data the node may have lost, and which it therefore must not found. (`RULES.md` §10)
 *
 * With `foundWith`, an empty node that its cluster knows with other data first records `groups`, those of its program. The record is durable
 * before any actor writes, so after a crash the node either has it, or is still empty and asks again.
 */
export const withLostGroups$ = (
  initial: InitialTopology,
  recovered: Recovered,
  groups: readonly string[],
  journal: Pick<Journal, 'checkpoint'>,
): Observable<InitialTopology> => {
  const [record] = recovered.roles.get(LOST_GROUPS_KEY)?.checkpoint ?? [];
  const stored = record === undefined ? [] : decodeField(groupsField, record);
  const including = (lostGroups: ReadonlySet<string>) => of({ ...initial, identity: { ...initial.identity, lostGroups } });
  if (!hasLostData(initial, recovered)) return stored.length === 0 ? of(initial) : including(new Set(stored));
  const lost = new Set([...stored, ...groups]);
  const write$ = defer(() => journal.checkpoint(LOST_GROUPS_KEY, recovered.position, [encodeField(groupsField, [...lost])])).pipe(
    catchError((error) => throwError(() => storageFailure('write a checkpoint to', error))),
    ignoreElements(),
  );
  return concat(write$, including(lost));
};

const hasLostData = ({ identity: { self, foundWith }, reply }: InitialTopology, recovered: Recovered): boolean =>
  foundWith !== undefined &&
  reply !== undefined &&
  dataAtFirstStart(recovered) === 'nothing' &&
  knowsOtherData(reply, self, recovered.generation);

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
