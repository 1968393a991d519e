import type { Point } from './results.js';

const [WIDTH, HEIGHT] = [720, 400];
const PLOT = { left: 60, right: 520, top: 40, bottom: 350 };
/** The Okabe-Ito palette, which readers with colour blindness can distinguish. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7'];

/** Returns a logarithmic axis that covers `values`, with ticks at 1 and 3 times the powers of ten. */
const axisOf = (values: readonly number[], from: number, to: number) => {
  const candidates = Array.from({ length: 26 }, (_, i) => Number(`${i % 2 === 0 ? 1 : 3}e${(i >> 1) - 4}`));
  const low = candidates.findLast((tick) => tick < Math.min(...values))!;
  const high = candidates.find((tick) => tick > Math.max(...values))!;
  return {
    ticks: candidates.filter((tick) => tick >= low && tick <= high),
    at: (value: number): number => Math.round(from + ((to - from) * Math.log(value / low)) / Math.log(high / low)),
  };
};

const text = (x: number, y: number, content: string | number, attributes = ''): string =>
  `<text x="${x}" y="${y}"${attributes && ` ${attributes}`}>${content.toLocaleString('en')}</text>`;

/** Draws latency against throughput as SVG, with a p50 line and a p99 line for each system. */
export const chartOf = (title: string, points: readonly Point[]): string => {
  const { left, right, top, bottom } = PLOT;
  const x = axisOf(
    points.map(({ perSecond }) => perSecond),
    left,
    right,
  );
  const y = axisOf(
    points.flatMap(({ p50ms, p99ms }) => [p50ms, p99ms]),
    bottom,
    top,
  );
  const systems = [...new Set(points.map(({ system }) => system))];
  const series = systems.flatMap((system, i) => {
    const [colour, own] = [COLOURS[i % COLOURS.length], points.filter((point) => point.system === system)];
    const line = (key: 'p50ms' | 'p99ms', style: string): string =>
      `<polyline points="${own.map((point) => `${x.at(point.perSecond)},${y.at(point[key])}`).join(' ')}" fill="none" stroke="${colour}" ${style}/>`;
    return [
      line('p50ms', 'stroke-width="2.5"'),
      line('p99ms', 'stroke-dasharray="4 4"'),
      ...own.map(({ perSecond, p50ms }) => `<circle cx="${x.at(perSecond)}" cy="${y.at(p50ms)}" r="3.5" fill="${colour}"/>`),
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
    text((left + right) / 2, HEIGHT - 12, 'Writes per second', 'text-anchor="middle"'),
    text(-(top + bottom) / 2, 18, 'Latency in ms', 'text-anchor="middle" transform="rotate(-90)"'),
    ...series,
    text(right + 16, bottom - 18, 'Solid: p50. Dashed: p99.'),
    text(right + 16, bottom, `${[...new Set(points.map(({ callers }) => callers))].join(', ')} callers`),
    '</svg>\n',
  ].join('\n');
};
