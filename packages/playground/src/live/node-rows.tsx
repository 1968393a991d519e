import type { NodeView } from '../../../operator/src/command/cluster/cluster-view.js';
import { bytesText, formatList, msText } from '../../../operator/src/command/format.js';
import type { Seen } from './cluster.js';

interface Props {
  readonly of: string;
  readonly seen: Seen;
}

/** The details of a live node that do not fit in the diagram. */
export const NodeRows = ({ of: name, seen }: Props) => {
  const node = seen.view.nodes.find((each) => each.name === name);
  if (node === undefined) return <p>It was not known then.</p>;
  const { status, place, heardBy, missedBy } = node;
  const rows: readonly (readonly [string, string | undefined])[] = [
    [
      'answers operators',
      seen.problems.get(name) ?? (status === undefined ? 'not asked: this node does not know where' : `at ${place?.text}`),
    ],
    ['heard by', formatList(heardBy) || 'nobody'],
    ['not heard by', formatList(missedBy.map(({ node, why }) => (why === undefined ? node : `${node} (${why})`))) || undefined],
    ['callers may come', status && (status.notReady === undefined ? 'yes' : `no: ${status.notReady}`)],
    ['disk', status && diskText(status)],
    ['event loop', status && `${msText(status.lately.lag.mean)} late on average`],
    ['version', status?.version],
    ['state machines', status && programsText(status)],
  ];
  return (
    <dl>
      {rows.map(
        ([what, text]) =>
          text !== undefined && (
            <div key={what}>
              <dt>{what}</dt>
              <dd>{text}</dd>
            </div>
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
        : [`${group}: version ${version}${newestVersion === version ? '' : `, and the program knows ${newestVersion}`}`],
    )
    .join('; ') || undefined;

const diskText = ({ lately: { syncs, seconds }, freeBytes }: NonNullable<NodeView['status']>): string =>
  [
    syncs.count === 0
      ? `no record was timed within ${seconds} s`
      : `${msText(syncs.mean)} until a record is durable, ${msText(syncs.atMost ?? 0)} at most within ${seconds} s`,
    ...(freeBytes === undefined ? [] : [`${bytesText(freeBytes)} free`]),
  ].join('; ');
