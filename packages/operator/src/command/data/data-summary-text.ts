import { transcriptOf } from '@synod/core/internal';
import { oneLine } from '@synod/core/internal/text';
import { multiPaxosPhrases, type Phrasebook } from '@synod/core/tracing';
import { bytesText, countText } from '../../text/format.js';
import type { NodeDataSummary, RoleDataSummary } from './read-data-directory.js';

/**
 * The templates that turn an acceptor's stored records into sentences: those for Multi-Paxos trace events, plus templates for records that
 * are persisted but never traced.
 */
const PHRASES: Phrasebook = {
  events: {
    ...multiPaxosPhrases.events,
    commit: 'knows that all slots below {below} are chosen',
    members: ({ members }) => `learns that the members are ${(members as readonly string[]).join(', ')}`,
    lease: 'grants leases of up to {longest} ms',
    enrol: 'has {other} on record, in epoch {epoch}',
    formed: 'may vote, under {quorums}',
    epoch: 'starts a new epoch',
    'on record': 'is on record everywhere',
  },
};

/** Width in characters of the timestamp that starts each formatted event. It is cut off, because stored records have no time. */
const TIME_COLUMN_CHARS = 12;

/** Formats a node's data for the terminal, including its `last` most recent records. */
export const nodeText = (summary: NodeDataSummary, last: number): readonly string[] => {
  const { cluster, node, generation, directory, position, roles, events } = summary;
  // All records come from one node, so the node column shows the group instead.
  const recent = (last === 0 ? [] : events.slice(-last)).map((event) => ({ ...event, node: String(event.group) }));
  const lines = transcriptOf(recent, { phrasebook: PHRASES, shows: () => true }).map((line) => line.slice(TIME_COLUMN_CHARS));
  return [
    `node ${node} of cluster ${cluster}, generation ${generation}, in ${directory}: intact, ${countText(position)} records written`,
    ...[...new Set(roles.map(({ group }) => group))]
      .filter(isApplicationGroup)
      .flatMap((group) => ['', `group ${group}`, ...roles.filter((role) => role.group === group).flatMap(roleText)]),
    ...(lines.length > 0 ? ['', `the last ${recent.length} of ${events.length} log records`, ...lines.map((line) => `  ${line}`)] : []),
  ].map(oneLine);
};

/**
 * True if the application defined the consensus group. The names of Synod's internal groups, which hold the nodes' information about each
 * other, start with `@`.
 */
const isApplicationGroup = (group: string): boolean => !group.startsWith('@');

const roleText = ({ role, checkpointBytes, records, recordBytes, log }: RoleDataSummary): readonly string[] => {
  const checkpoint = checkpointBytes === undefined ? 'no checkpoint' : `a checkpoint of ${bytesText(checkpointBytes)}`;
  return [
    `  ${role}: ${checkpoint}, ${countText(records)} records after it (${bytesText(recordBytes)})`,
    ...(log === undefined ? [] : logText(log).map((line) => `    ${line}`)),
  ];
};

const logText = ({
  promised,
  chosen,
  truncatedBelow,
  votes,
  epoch,
  formed,
  quorums,
  members,
}: NonNullable<RoleDataSummary['log']>): readonly string[] => [
  ...(votes.count === 0 && chosen === 0
    ? ['no votes yet']
    : [
        `promised ${promised}; chosen below slot ${chosen}, truncated below slot ${truncatedBelow}`,
        votes.count === 0 ? 'no votes' : `votes for ${countText(votes.count)} slots, from ${votes.first} to ${votes.end - 1}`,
      ]),
  `epoch ${epoch}, ${formed ? `formed under ${quorums}` : 'not formed: it was never eligible to vote'}`,
  ...(members === undefined ? [] : [`the members are ${members.join(', ')}`]),
];
