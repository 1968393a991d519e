import { bytesText, type HistorySample, msText } from '@synod/operator/internal/browser';
import { type Dot, newestOf, rateText, segmentsOf } from './chart-points.js';
import type { LiveView } from './live-view-builder.js';

interface Measure {
  readonly title: string;
  readonly name: keyof HistorySample;
  /** An optional second metric on the same chart, drawn above the first, such as the p99 above the median. */
  readonly above?: keyof HistorySample;
  /** The legend, which names the statistics. */
  readonly legend?: string;
  readonly text: (value: number) => string;
}

const MEASURES: readonly Measure[] = [
  { title: 'Commands/s', name: 'commands', legend: "of each node's own callers, mean over 30 s,", text: rateText },
  {
    title: 'Write latency',
    name: 'median',
    above: 'slow',
    legend: 'estimated median / p99 per batch or call, also of internal writes,',
    text: msText,
  },
  { title: 'Disk sync time', name: 'sync', above: 'slowSync', legend: 'estimated median / p99,', text: msText },
  { title: 'Process memory', name: 'memory', text: bytesText },
  { title: 'Size of the data', name: 'data', legend: 'large values are measured less often,', text: bytesText },
];

const [WIDTH, HEIGHT] = [300, 60];

/** Returns the CSS class of the node at `index`. `live.css` defines seven colors. */
const styleOf = (index: number): string => `node${index % 7}`;

/** Charts of the nodes' metrics over the last hour. Nodes that report no history have no line. */
export const Curves = ({ seen: { hours: histories, view } }: { readonly seen: LiveView }) => {
  const now = Date.now();
  const nodes = view.nodes.flatMap((node) => {
    const hour = histories.get(node.name);
    return hour === undefined ? [] : [{ node, hour }];
  });
  if (nodes.every(({ hour }) => hour.curves.commands.length === 0)) return null;
  return (
    <section class="curves" aria-label="the last hour">
      <h2>
        The last hour <small>all groups, sampled every 30 s</small>
      </h2>
      {MEASURES.map(({ title, name, above, legend, text }) => {
        const lines = nodes.flatMap(({ hour }, i) =>
          [name, ...(above === undefined ? [] : [above])].flatMap((each) =>
            segmentsOf(hour, each, now).map((dots) => ({ dots, looks: `${styleOf(i)} ${each === above ? 'above' : ''}` })),
          ),
        );
        if (lines.length === 0) return null;
        const max = Math.max(...lines.flatMap(({ dots }) => dots.map(([, value]) => value))) || 1;
        return (
          <figure key={title}>
            <figcaption>
              {title}{' '}
              <small>
                {legend} axis up to {text(max)}
              </small>
            </figcaption>
            <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} preserveAspectRatio="none" role="img" aria-label={`${title}, the last hour`}>
              {lines.map(({ dots, looks }, i) => (
                <polyline key={i} class={looks} points={pointsOf(dots, max)} />
              ))}
            </svg>
            <p>
              {nodes.map(({ node, hour }, i) => {
                const values = [name, ...(above === undefined ? [] : [above])].map((each) => newestOf(node, hour, each, now));
                return (
                  <small key={node.name}>
                    <b class={styleOf(i)}>{node.name}</b> {values.map((value) => (value === undefined ? '–' : text(value))).join(' / ')}
                  </small>
                );
              })}
            </p>
          </figure>
        );
      })}
    </section>
  );
};

/** Returns the points of an SVG polyline. A single sample is drawn as a short line, so that it is visible. */
const pointsOf = (dots: readonly Dot[], max: number): string => {
  const [first] = dots as [Dot];
  const all: readonly Dot[] = dots.length === 1 ? [[first[0] - 0.01, first[1]], first] : dots;
  return all.map(([when, value]) => `${(when * WIDTH).toFixed(1)},${(HEIGHT - 2 - (value / max) * (HEIGHT - 4)).toFixed(1)}`).join(' ');
};
