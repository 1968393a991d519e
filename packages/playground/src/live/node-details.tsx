import { bytesText, formatList, msText, type NodeView, readinessOf } from '@synod/operator/internal/browser';
import { Term } from '../viewer/term.js';
import type { LiveView } from './live-view-builder.js';

interface Props {
  readonly of: string;
  readonly seen: LiveView;
}

/** The details of a live node that do not fit in the diagram. */
export const NodeRows = ({ of: name, seen }: Props) => {
  const node = seen.view.nodes.find((each) => each.name === name);
  if (node === undefined) return <p>This node was unknown at that time.</p>;
  const { status, place: address, heardBy, missedBy } = node;
  const readiness = status && readinessOf(status, seen.view.groups);
  // A reason at the end of the list would seem to apply to all nodes.
  const missed = missedBy.toSorted((a, b) => Number(a.why === undefined) - Number(b.why === undefined));
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['admin address', seen.problems.get(name) ?? (status === undefined ? 'unknown to the node that serves this page' : `${address?.text}`)],
    ['reachable from', formatList(heardBy) || 'no other responding node'],
    ['unreachable from', formatList(missed.map(({ node, why }) => (why === undefined ? node : `${node} (${why})`))) || undefined],
    ['ready', readiness?.reason === undefined ? readiness?.label : `${readiness.label}: ${readiness.reason}`],
    ['disk', status && diskText(status)],
    ['event loop lag', status && `${msText(status.lately.lag.mean)} on average`],
    ['version', status?.version],
    ['state machines', status && programsText(status)],
  ];
  return (
    <dl>
      {rows.map(
        ([label, text]) =>
          text !== undefined && (
            <Term key={label} label={label}>
              {text}
            </Term>
          ),
      )}
    </dl>
  );
};

/** Describes the active version of each versioned state machine, and the newest version that the node's program supports. */
const programsText = ({ groups }: NonNullable<NodeView['status']>): string | undefined =>
  Object.entries(groups)
    .flatMap(([group, { version, newestVersion }]) =>
      typeof newestVersion !== 'number' || newestVersion < 2
        ? []
        : [`${group}: version ${version}${newestVersion === version ? '' : `, supports up to ${newestVersion}`}`],
    )
    .join('; ') || undefined;

const diskText = ({ lately: { syncs, seconds }, freeBytes }: NonNullable<NodeView['status']>): string =>
  [
    syncs.count === 0
      ? `no sync time for the last ${seconds} s: the disk was idle or stalled, or the process was starting or too busy to measure it`
      : `${msText(syncs.mean)} mean sync time, at most ${msText(syncs.atMost ?? 0)} in the last ${seconds} s, except while the process was starting or too busy to measure it`,
    ...(freeBytes === undefined ? [] : [`${bytesText(freeBytes)} free`]),
  ].join('; ');
