import type { Point } from './results.js';

const [WIDTH, HEIGHT] = [720, 400];
const PLOT = { left: 60, right: 520, top: 40, bottom: 350 };
/** The Okabe-Ito palette, which readers with colour blindness can distinguish. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7'];
const LINE_STYLES = ['stroke-width="2.5"', 'stroke-dasharray="4 4"'];

interface Axis {
  readonly label: string;
  readonly ticks: readonly number[];
  /** Returns the coordinate of a value. */
  at(value: number): number;
}

interface Plot {
  readonly x: Axis;
  readonly y: Axis;
  xOf(point: Point): number;
  readonly lines: readonly ('p50ms' | 'p99ms' | 'perSecond')[];
  readonly notes: readonly string[];
}

/** Returns an axis from 0 that covers `values` in at most ten steps. */
const linearAxisOf = (label: string, values: readonly number[], from: number, to: number): Axis => {
  const max = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(max));
  const step = max / power > 5 ? power : power / 2;
  const steps = Math.ceil(max / step);
  return {
    label,
    ticks: Array.from({ length: steps + 1 }, (_, i) => i * step),
    at: (value) => Math.round(from + ((to - from) * value) / (steps * step)),
  };
};

/** Returns a logarithmic axis that covers `values`, with ticks at 1 and 3 times the powers of ten. */
const logAxisOf = (label: string, values: readonly number[], from: number, to: number): Axis => {
  const candidates = Array.from({ length: 26 }, (_, i) => Number(`${i % 2 === 0 ? 1 : 3}e${(i >> 1) - 4}`));
  const low = candidates.findLast((tick) => tick < Math.min(...values))!;
  const high = candidates.find((tick) => tick > Math.max(...values))!;
  return {
    label,
    ticks: candidates.filter((tick) => tick >= low && tick <= high),
    at: (value: number): number => Math.round(from + ((to - from) * Math.log(value / low)) / Math.log(high / low)),
  };
};

const text = (x: number, y: number, content: string | number, attributes = ''): string =>
  `<text x="${x}" y="${y}"${attributes && ` ${attributes}`}>${content.toLocaleString('en')}</text>`;

/** Draws `lines` for each system as SVG. The first line has a dot at each point. */
const draw = (title: string, points: readonly Point[], { x, y, xOf, lines, notes }: Plot): string => {
  const { left, right, top, bottom } = PLOT;
  const systems = [...new Set(points.map(({ system }) => system))];
  const series = systems.flatMap((system, i) => {
    const [colour, own] = [COLOURS[i % COLOURS.length], points.filter((point) => point.system === system)];
    return [
      ...lines.map(
        (key, line) =>
          `<polyline points="${own.map((point) => `${x.at(xOf(point))},${y.at(point[key])}`).join(' ')}" fill="none" stroke="${colour}" ${LINE_STYLES[line]}/>`,
      ),
      ...own.map((point) => `<circle cx="${x.at(xOf(point))}" cy="${y.at(point[lines[0]!])}" r="3.5" fill="${colour}"/>`),
      text(right + 16, top + 12 + 22 * i, system.replaceAll('`', ''), `fill="${colour}" font-weight="bold"`),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" width="${WIDTH}" font-family="sans-serif" font-size="12" fill="#333">`,
    `<title>${title}</title>`,
    `<rect width="${WIDTH}" height="${HEIGHT}" rx="6" fill="#fff"/>`,
    text(left, 24, title, 'font-size="14" font-weight="bold"'),
    ...x.ticks.map(
      (tick) =>
        `<path d="M${x.at(tick)} ${top}V${bottom}" stroke="#e5e5e5"/>${text(x.at(tick), bottom + 16, tick, 'text-anchor="middle"')}`,
    ),
    ...y.ticks.map(
      (tick) => `<path d="M${left} ${y.at(tick)}H${right}" stroke="#e5e5e5"/>${text(left - 6, y.at(tick) + 4, tick, 'text-anchor="end"')}`,
    ),
    text((left + right) / 2, HEIGHT - 12, x.label, 'text-anchor="middle"'),
    text(-(top + bottom) / 2, 18, y.label, 'text-anchor="middle" transform="rotate(-90)"'),
    ...series,
    ...notes.map((note, i) => text(right + 16, bottom - 18 * (notes.length - 1 - i), note)),
    '</svg>\n',
  ].join('\n');
};

/** Draws latency against throughput, with a p50 line and a p99 line for each system. */
export const chartOf = (title: string, points: readonly Point[]): string => {
  const xOf = ({ perSecond }: Point): number => perSecond;
  const latencies = points.flatMap(({ p50ms, p99ms }) => [p50ms, p99ms]);
  return draw(title, points, {
    x: logAxisOf('Writes per second', points.map(xOf), PLOT.left, PLOT.right),
    y: logAxisOf('Latency in ms', latencies, PLOT.bottom, PLOT.top),
    xOf,
    lines: ['p50ms', 'p99ms'],
    notes: ['Solid: p50. Dashed: p99.', `${[...new Set(points.map(({ callers }) => callers))].join(', ')} callers`],
  });
};

/** Draws the rate of successful calls, which may be 0, against the offered rate. */
export const overloadChartOf = (title: string, points: readonly Point[]): string => {
  const xOf = ({ offeredPerSecond }: Point): number => offeredPerSecond!;
  const rates = points.map(({ perSecond }) => perSecond);
  return draw(title, points, {
    x: linearAxisOf('Offered calls per second', points.map(xOf), PLOT.left, PLOT.right),
    y: linearAxisOf('Successful calls per second', rates, PLOT.bottom, PLOT.top),
    xOf,
    lines: ['perSecond'],
    notes: [],
  });
};
