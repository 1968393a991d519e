import { eventPolicyOf } from '@synod/core/internal/text';
import type { ConnectionDiagnosis } from '@synod/core/text';
import type { WarningView } from '../status/active-warnings.js';
import { bytesText, formatList, groupsText, sentence, withCommands } from '../text/format.js';
import { type ClusterView, type GroupView, isUp, isWarmingUp, type NodeView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';
import { frameSizeFinding, peerFrameSizes } from './frame-sizes.js';
import { groupByContent } from './group-by-content.js';
import { NEW_NODE_ADVICE } from './initial-nodes.js';
import { lateLogTime, RESYNC_ADVICE } from './late-log-time.js';
import { haveSeveralTransports } from './transport-mismatch.js';

/** Max age in ms of a one-off warning that is still reported. The node repeats the warning if the problem recurs. */
const MAX_WARNING_AGE_MS = 60_000;
/**
 * Max age in ms of a warning about a refused peer. Such a peer retries within seconds, which renews the warning while the problem lasts.
 */
const MAX_REFUSAL_AGE_MS = 15_000;
/** Size in bytes from which a log that is retained for a lagging node is reported. */
const LONG_LOG_BYTES = 256_000_000;

type WarningKind = NonNullable<WarningView['status' | 'event']>;

/** Reports the warnings that nodes have raised and not cleared. */
export const warnings: Check = (view) => {
  const { nodes } = view;
  const isLagReported = lateLogTime(view).length > 0;
  const hasTransportMismatch = haveSeveralTransports(nodes);
  const unreachable = nodes.filter((node) => !isUp(node)).map(({ name }) => name);
  const warmedUp = nodes.filter((node) => !isWarmingUp(node)).map(({ name }) => name);
  const reported = nodes.flatMap(({ name, status }) =>
    ((status?.warnings ?? []) as readonly WarningView[])
      .filter(({ node }) => !unreachable.includes(String(node)))
      .filter(({ event }) => event !== 'log time behind' || !isLagReported)
      // A transport mismatch is reported once, by its own check.
      .filter(({ status: kind }) => !hasTransportMismatch || (kind !== 'refused' && kind !== 'dropped'))
      // Skip warnings about messages dropped while a peer was not connected, because the node's status has the current connection state.
      .filter((warning) => warning.status !== 'dropped' || warning.diagnosis?.code !== 'NOT_CONNECTED')
      .filter((warning) => warning.diagnosis?.code !== 'DUPLICATE_NODE')
      // Skip warnings about frames while the node still refuses some, because the `refusals` check reports those.
      .filter(({ event }) => event !== 'frame refused' || status?.refusal === undefined)
      .filter(({ event }) => event !== 'message too large' || status?.oversizedMessage === undefined)
      // Skip clock-skew warnings if at least two clocks are known, because the `skewedClocks` check then compares their current values.
      .filter(({ event }) => event !== 'clock off' || nodes.filter(({ clock }) => clock !== undefined).length < 2)
      .filter(
        (warning) =>
          eventPolicyOf(warning).why !== 'while recent and not voting' ||
          Object.values(status?.groups ?? {}).some(({ noVote }) => noVote !== undefined),
      )
      // Frames in flight are expected to be lost when a peer restarts, stalls or leaves the cluster.
      .filter(
        (warning) =>
          warning.status !== 'dropped' ||
          warning.diagnosis?.code !== 'CONNECTION_LOST' ||
          warning.node === undefined ||
          (warmedUp.includes(String(warning.node)) && status?.peers[String(warning.node)] !== 'connected'),
      )
      .filter((warning) => {
        const { why } = eventPolicyOf(warning);
        const maxAgeMs = warning.status === 'refused' ? MAX_REFUSAL_AGE_MS : MAX_WARNING_AGE_MS;
        return why === 'until cleared' || (why !== 'never' && warning.at > (status?.time ?? 0) - maxAgeMs);
      })
      .map(
        ({ status: state, event, reason, diagnosis }) =>
          [name, { kind: (state ?? event) as WarningKind, reason, code: diagnosis?.code }] as const,
      ),
  );
  return groupByContent(reported).map(([{ kind, reason, code }, reporters]): Finding => {
    const names = [...new Set(reporters)];
    const isBroker = kind === 'unreachable';
    return {
      code: kind.toUpperCase().replaceAll(' ', '_'),
      weight: isBroker ? 'nothing commits' : 'note',
      text: `${originOf(kind, names.join(', '))}: ${sentence(withCommands(reason))}`,
      advice: isBroker
        ? 'All messages go through that broker: restart it, repair the network to it, or renew a login that it rejects.'
        : kind === 'refused' && (code === 'TLS_UNTRUSTED' || nodes.some(hasExpiredCertificate))
          ? CERTIFICATE_ADVICE
          : (ADVICE[code ?? kind] ?? ADVICE[kind] ?? ''),
      short: isBroker ? 'has no broker' : '',
      nodes: names,
    };
  });
};

/** Introduces a warning. No event clears those about a drop, a difference between replicas or a repair, so they may be outdated. */
const originOf = (kind: WarningKind, nodes: string): string => {
  if (kind === 'replicas differ' || kind === 'repair ended') return `Past event, reported by ${nodes} in the last minute`;
  return kind === 'dropped' ? `${nodes}, in the last minute` : nodes;
};

/** Advice for when one end of a TLS connection does not trust the other. */
export const CERTIFICATE_ADVICE = 'Check the certificates of both ends: their expiry, their names and their issuer.';

export const SECRET_ADVICE =
  'Give all nodes and clients the same SYNOD_SECRET. During a rotation, set SYNOD_SECRET_ALTERNATE on the nodes.';

/** Advice by diagnosis code, or else by kind of warning. */
const ADVICE: Readonly<Partial<Record<ConnectionDiagnosis['code'] | WarningKind, string>>> = {
  SECRET_MISMATCH: SECRET_ADVICE,
  TOO_MANY_CLIENTS: 'Check that each process calls connect() only once, or raise maxConnections on every member.',
  refused: 'Another program connects to that port, or a node of another cluster: check addresses, keys and cluster names.',
  'frame refused':
    "If this recurs, check SYNOD_PEERS, the addresses and cluster names: nodes of another cluster may be configured with this node's address.",
  'log time behind': RESYNC_ADVICE,
  dropped: 'Check whether the network is too slow for the write load, or a node is overloaded.',
};

/**
 * Reports nodes that have recently rejected incoming network messages from any sender, as when cluster names, groups or protocols differ.
 */
export const refusals: Check = (view) => {
  const sizes = peerFrameSizes(view);
  if (sizes.size > 0) return [frameSizeFinding(sizes)];
  return view.nodes.flatMap(({ name, status }) => {
    if (status?.refusal === undefined) return [];
    return {
      code: 'FRAMES_REFUSED',
      weight: 'may soon',
      text: `In the last 10 s, node ${name} refused a message from another node: ${status.refusal}.`,
      advice: `Nodes of one cluster need the same initial nodes, cluster name, groups, protocols and maxFrameBytes; other nodes need different addresses. ${NEW_NODE_ADVICE} A rollout that adds initialMembers to a group also causes this: finish it.`,
      short: 'refused messages',
      nodes: [name],
    };
  });
};

/** True if one of the node's certificates has expired, according to the node's own clock. */
export const hasExpiredCertificate = ({ status }: NodeView): boolean =>
  (status?.certificates ?? []).some(({ until }) => until <= (status?.time ?? 0));

/** Reports expired certificates, which may be why nodes cannot connect. */
export const expiredCertificates: Check = ({ nodes }) => certificateFindings(nodes, (until, now) => until <= now);

/** Reports certificates that expire within days. */
export const expiringCertificates: Check = ({ nodes }) => certificateFindings(nodes, (until, now) => until > now);

const RENEWAL_ADVICE = 'Replace the old file with a new certificate. The node loads it within a minute.';
const MATCHING_KEY_ADVICE =
  'Install a key with its matching certificate. The node loads them within a minute; do not restart it before that.';

const certificateFindings = (nodes: readonly NodeView[], matches: (until: number, now: number) => boolean): readonly Finding[] =>
  nodes.flatMap(({ name, status }) =>
    (status?.certificates ?? []).flatMap(({ until, warning, notReplaced }): Finding | [] => {
      const now = status?.time ?? 0;
      if (warning === undefined || !matches(until, now)) return [];
      const [code, advice, short] =
        notReplaced === undefined
          ? ['CERTIFICATE_RUNS_OUT', RENEWAL_ADVICE, until > now ? 'certificate expires soon' : 'certificate expired']
          : ['CERTIFICATE_NOT_REPLACED', MATCHING_KEY_ADVICE, 'new certificate refused'];
      return { code, weight: 'may soon', text: sentence(warning), advice, short, nodes: [name] };
    }),
  );

export const pendingMemberChanges: Check = (view) => [...changesAwaitingLeaders(view), ...changesInProgress(view)];

const leadersAwaitedIn = ({ leader = '', reports }: GroupView): readonly string[] | undefined => reports.get(leader)?.changeAwaitsLeaders;

const changesAwaitingLeaders: Check = ({ groups }) =>
  groupByContent(groups.map((group) => [group.name, leadersAwaitedIn(group)])).flatMap(([nodes, names]) => {
    if (nodes.length === 0) return [];
    return {
      code: 'CHANGE_AWAITS_LISTED_LEADER',
      weight: 'work fails',
      text: `A membership change waits in ${groupsText(names)}: afterwards, election(…) would let only nodes lead that do not respond.`,
      advice: `Start ${formatList(nodes)}. If that is not possible, interrupt the change, run "synod members remove ${nodes.join(' ')}", and then repeat it.`,
      short: '',
      nodes,
      groups: names,
    };
  });

/** Returns what a node's description of a membership change says besides that one is in progress. */
const detailOf = (change: string): string => {
  const detail = change.replace(/^a change is in progress(, during which )?/, '');
  return detail && ` ${sentence(withCommands(detail))}`;
};

/** Returns the most detailed description of a group's membership change, unless a newer status shows that the change is complete. */
const changeIn = (group: GroupView, { nodes }: ClusterView): string | undefined => {
  if (leadersAwaitedIn(group) !== undefined) return undefined;
  const { reports } = group;
  const isRemoved = (node: string): boolean => reports.get(node)?.noVoteDiagnosis?.code === 'REMOVED';
  const changes = nodes.flatMap(({ name, status }) => {
    const leaving = status?.members?.leaving ?? [];
    return leaving.length > 0 && leaving.every(isRemoved) ? [] : (reports.get(name)?.change ?? []);
  });
  return changes.toSorted((a, b) => detailOf(b).length - detailOf(a).length)[0];
};

const changesInProgress: Check = (view) =>
  groupByContent(view.groups.map((group) => [group.name, changeIn(group, view)])).map(([change, names]) => ({
    code: 'MEMBERS_CHANGING',
    weight: 'note',
    text: `A membership change is in progress in ${groupsText(names)}.${detailOf(change)}`,
    advice: 'Keep the nodes that are being removed running until it completes; "synod members" lists them.',
    short: '',
    nodes: [],
    groups: names,
  }));

/** Reports logs that cannot be truncated, because too few replicas have a recent snapshot. */
export const longLogs: Check = ({ groups }) =>
  groups.flatMap(({ name, reports }): Finding | [] => {
    const bytes = Math.max(0, ...[...reports.values()].map(({ unforgettableBytes }) => Number(unforgettableBytes ?? 0)));
    if (bytes < LONG_LOG_BYTES) return [];
    return {
      code: 'LONG_LOG',
      weight: 'may soon',
      text: `${bytesText(bytes)} of the log of group ${name} must be kept until enough replicas have saved newer snapshots.`,
      advice:
        'Start the replicas that are down, or remove them from the members if they are permanently lost. If all are up, check whether their snapshots fail.',
      short: '',
      nodes: [],
      groups: [name],
    };
  });

export const oversizedMessages: Check = ({ nodes }) =>
  nodes.flatMap(({ name, status }) => {
    if (status?.oversizedMessage === undefined) return [];
    return {
      code: 'MESSAGE_TOO_LARGE',
      weight: 'may soon',
      text: `Node ${name} cannot send a message: ${status.oversizedMessage}.`,
      advice: 'If the cluster had larger frames before, restore that size. The stored commands are intact.',
      short: 'message too large',
      nodes: [name],
    };
  });
