import { isUp, isWarmingUp, type NodeView } from '../cluster/cluster-view.js';
import { bytesText, groupsText, sentence, withCommands } from '../format.js';
import { isDuplicateWarning } from './duplicate-nodes.js';
import { type Check, type Finding, groupByValue } from './finding.js';
import { haveSeveralTransports } from './transports.js';

/** Max age in ms of a one-off warning that is still reported. The node repeats the warning if the problem recurs. */
const MAX_WARNING_AGE_MS = 60_000;
/**
 * Max age in ms of a warning about a refused peer. Such a peer retries within seconds, which renews the warning while the problem lasts.
 */
const MAX_REFUSAL_AGE_MS = 15_000;
/** Size in bytes from which a log that is retained for a lagging node is reported. */
const LONG_LOG_BYTES = 256_000_000;

/** Warning events that stay in effect until the node reports that they have ended. */
const PERSISTENT_EVENTS = ['clock off', 'disks full', 'log time ahead', 'log time behind', 'served through another'];

const CONNECTION_LOST = 'connection lost';

/** Warning events that are skipped here, because other status fields cover them. */
const SKIPPED_EVENTS = ['disks full', 'generation refused', 'change waits', 'stepped down', 'failed', 'certificate runs out'];

/** Reports the warnings that nodes have raised and not cleared. */
export const warnings: Check = ({ nodes }) => {
  const hasStrangers = haveSeveralTransports(nodes);
  const away = nodes.filter((node) => !isUp(node)).map(({ name }) => name);
  const settled = nodes.filter((node) => !isWarmingUp(node)).map(({ name }) => name);
  const told = nodes.flatMap(({ name, status }) =>
    (status?.warnings ?? [])
      .filter(({ node }) => !away.includes(String(node)))
      // A transport mismatch is reported once, by its own check.
      .filter(({ status: kind }) => !hasStrangers || (kind !== 'refused' && kind !== 'dropped'))
      // The status has the current connection state, so past "not connected" drops add nothing.
      .filter(({ status: kind, reason }) => kind !== 'dropped' || reason !== 'not connected')
      .filter(({ reason }) => !isDuplicateWarning(reason))
      // Frames that the node still refuses are reported by `refusals`.
      .filter(({ event, reason }) => event !== 'frame refused' || status?.refusal === undefined || !reason.endsWith(status.refusal))
      // If several clocks are known, `clocks` compares their current values instead.
      .filter(({ event }) => event !== 'clock off' || nodes.filter(({ clock }) => clock !== undefined).length < 2)
      // Frames in flight are expected to be lost when a peer restarts, stalls or leaves the cluster.
      .filter(
        ({ status: kind, reason, node }) =>
          kind !== 'dropped' ||
          !reason.endsWith(CONNECTION_LOST) ||
          node === undefined ||
          (settled.includes(String(node)) && status?.peers[String(node)] !== 'connected'),
      )
      .filter(
        ({ event, status: kind, at }) =>
          !SKIPPED_EVENTS.includes(event) &&
          (PERSISTENT_EVENTS.includes(event) || at > (status?.time ?? 0) - (kind === 'refused' ? MAX_REFUSAL_AGE_MS : MAX_WARNING_AGE_MS)),
      )
      .map(({ event, status: kind, reason }): [string, string] => [name, JSON.stringify([kind ?? event, reason])]),
  );
  return [...groupByValue(told)].map(([key, tellers]): Finding => {
    const names = [...new Set(tellers)];
    const [kind, reason] = JSON.parse(key) as [string, string];
    const isBroker = kind === 'unreachable';
    return {
      code: kind.toUpperCase().replaceAll(' ', '_'),
      weight: isBroker ? 'nothing commits' : 'note',
      text: `${names.join(', ')}: ${sentence(withCommands(reason))}`,
      advice: isBroker
        ? 'All messages go through that broker: start it again, or mend the way to it.'
        : kind === 'refused' && (reason.includes('certificate') || nodes.some(hasExpiredCertificate))
          ? CERTIFICATE_ADVICE
          : (ADVICE[kind] ?? ''),
      short: isBroker ? 'has no broker' : '',
      nodes: names,
    };
  });
};

/** Advice for when one end of a TLS connection does not trust the other. */
export const CERTIFICATE_ADVICE =
  'Look at the certificates of both ends: until when they hold, for whom they are, and who has signed them.';

const ADVICE: Readonly<Record<string, string>> = {
  refused: 'Something else speaks to that port, or nodes that do not belong together do: look at addresses, keys and names of clusters.',
  'frame refused': 'Look at the addresses and at the names of the clusters: nodes of another one may have that of this node.',
  'log time behind':
    'Make sure that the clocks are right ("synod clocks" shows them). Then "synod clocks believe" says what will end at once, and sets log time right.',
  dropped: 'Look for a network that is too slow for what is written, or a node that has too much to do.',
};

/** Reports nodes that have recently refused frames, from any sender. */
export const refusals: Check = ({ nodes }) =>
  nodes.flatMap(({ name, status }): Finding[] =>
    status?.refusal === undefined
      ? []
      : [
          {
            code: 'FRAMES_REFUSED',
            weight: 'may soon',
            text: `Node ${name} refuses messages of others: ${status.refusal}.`,
            advice:
              'Nodes that belong together need the same name of the cluster, the same groups and protocols; others need other addresses.',
            short: 'refuses messages',
            nodes: [name],
          },
        ],
  );

/** True if one of the node's certificates has expired, according to the node's own clock. */
export const hasExpiredCertificate = ({ status }: NodeView): boolean =>
  (status?.certificates ?? []).some(({ until }) => until <= (status?.time ?? 0));

/** Reports expired certificates, which may be why nodes cannot connect. */
export const expiredCertificates: Check = ({ nodes }) => certificatesOf(nodes, (until, now) => until <= now);

/** Reports certificates that expire within days. */
export const expiringCertificates: Check = ({ nodes }) => certificatesOf(nodes, (until, now) => until > now);

const certificatesOf = (nodes: readonly NodeView[], isMeant: (until: number, now: number) => boolean): readonly Finding[] =>
  nodes.flatMap(({ name, status }) =>
    (status?.certificates ?? []).flatMap(({ until, warning, notReplaced }): Finding[] =>
      warning === undefined || !isMeant(until, status?.time ?? 0)
        ? []
        : notReplaced !== undefined
          ? [
              {
                code: 'CERTIFICATE_NOT_REPLACED',
                weight: 'may soon',
                text: sentence(warning),
                advice: `Put a key and the certificate that was made for it in place. The node takes them within a minute; do not restart it before.`,
                short: 'new certificate refused',
                nodes: [name],
              },
            ]
          : [
              {
                code: 'CERTIFICATE_RUNS_OUT',
                weight: 'may soon',
                text: sentence(warning),
                advice:
                  'Put the new one in place of the old file. Connections between nodes use it within a minute; for a port for callers, restart the node.',
                short: until > (status?.time ?? 0) ? 'certificate runs out' : 'certificate has run out',
                nodes: [name],
              },
            ],
    ),
  );

/** Reports membership changes that are still in progress. */
export const pendingMemberChanges: Check = ({ groups }) =>
  [
    ...groupByValue(
      groups.flatMap(({ name, told }) =>
        [...told.values()].flatMap(({ change }) => (change === undefined ? [] : [[name, change] as const])),
      ),
    ),
  ].map(
    ([change, names]): Finding => ({
      code: 'MEMBERS_CHANGING',
      weight: 'note',
      text: `A change of members is under way in ${groupsText([...new Set(names)])}. ${sentence(withCommands(change))}`,
      advice: 'Leave the nodes on that are to go until it is done; "synod members" shows them.',
      short: '',
      nodes: [],
      groups: [...new Set(names)],
    }),
  );

/** Reports logs that cannot be truncated, and keep growing, because a node has not executed them. */
export const longLogs: Check = ({ groups }) =>
  groups.flatMap(({ name, told, behind }): Finding[] => {
    const bytes = Math.max(0, ...[...told.values()].map(({ unforgettableBytes }) => Number(unforgettableBytes ?? 0)));
    if (bytes < LONG_LOG_BYTES) return [];
    const [slowest] = [...behind].sort(([, a], [, b]) => b - a);
    return [
      {
        code: 'LONG_LOG',
        weight: 'may soon',
        text: `${bytesText(bytes)} of the log of group ${name} must be kept until ${slowest?.[0] ?? 'a node that is away'} has executed them, and it grows.`,
        advice: `Bring that node back. If it is gone for good, take it out: "synod members remove ${slowest?.[0] ?? 'NODE'}".`,
        short: '',
        nodes: [],
        groups: [name],
      },
    ];
  });
