import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DEADLINE_MS, KEYS, MAX_PENDING_CALLS } from '../overload/measure.js';
import { median } from '../report.js';
import { chartOf, overloadChartOf } from './chart.js';
import {
  ACTORS,
  CALLERS,
  DELAYS_MS,
  FAILURES,
  IDLE_SECONDS,
  MULTI_PAXOS,
  NETWORK_CALLERS,
  PLAIN_SQLITE,
  type Point,
  READERS,
  REPLICATED,
  type Results,
  STORE,
  TRANSPORT_LABELS,
  WATCH_ROWS,
} from './results.js';

const MISSING = 'not measured';
const SYNCHRONOUS_ACTORS = `${ACTORS}, synchronous`;

/** More than two digits would overstate the precision. */
const figure = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 2 });

const latencyOf = (point?: Point): string => (point === undefined ? MISSING : `${figure(point.p50ms)} / ${figure(point.p99ms)}`);
const cellOf = (point?: Point): string => (point === undefined ? MISSING : `**${figure(point.perSecond)}** (${latencyOf(point)})`);

const find = (points: readonly Point[], wanted: Partial<Point>): Point | undefined =>
  points.find((point) => Object.entries(wanted).every(([key, value]) => point[key as keyof Point] === value));

const markdownTableOf = (head: readonly string[], rows: readonly (readonly string[])[]): string => {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].join('\n');
};

/** Returns a table with one row for each system. */
const tableOf = (points: readonly Point[], head: readonly string[], cellsOf: (own: readonly Point[]) => readonly string[]): string => {
  const systems = [...new Set(points.map(({ system }) => system))];
  const rows = systems.map((system) => [system, ...cellsOf(points.filter((point) => point.system === system))]);
  return markdownTableOf(head, rows);
};

const loadTableOf = (points: readonly Point[], title: string, loads: readonly number[]): string =>
  tableOf(points, [title, ...loads.map((callers) => `${callers} ${callers === 1 ? 'caller' : 'callers'}`)], (own) =>
    loads.map((callers) => cellOf(find(own, { callers }))),
  );

const sustained = (points: readonly Point[]): readonly Point[] => points.filter(({ isAfterIdle }) => !isAfterIdle);

const idleTableOf = (points: readonly Point[]): string =>
  tableOf(
    points.filter(({ isAfterIdle }) => isAfterIdle),
    [`One write after ${IDLE_SECONDS} idle seconds`, 'ms'],
    (own) => own.map(({ p50ms }) => figure(p50ms)),
  );

const transportTableOf = (points: readonly Point[]): string =>
  tableOf(points, ['Transport', '1 caller', `${NETWORK_CALLERS} callers`, 'Relative to TCP', 'Relative to the bare library'], (own) => {
    const loads = [1, NETWORK_CALLERS].map((callers) => find(own, { callers }));
    const ratios = (key: 'ofTcp' | 'ofBare'): string => loads.flatMap((point) => point?.[key]?.toFixed(2) ?? []).join('; ');
    return [...loads.map(cellOf), ratios('ofTcp'), ratios('ofBare')];
  });

/** Without a delay, Multi-Paxos repeats a load of the transports' table in a single round, so that column has only ratios. */
const networkTableOf = (points: readonly Point[]): string => {
  const loadsOf = (system: string, delayMs: number) => [1, NETWORK_CALLERS].map((callers) => find(points, { system, delayMs, callers }));
  const [baseLone, baseBusy] = loadsOf(MULTI_PAXOS, 0);
  const head = DELAYS_MS.map((ms) => (ms === 0 ? 'No delay, relative' : `${ms} ms delay`));
  return tableOf(points, ['Protocol and transport', ...head], ([first]) =>
    DELAYS_MS.map((delayMs) => {
      const [lone, busy] = loadsOf(first!.system, delayMs);
      if (busy === undefined) return MISSING;
      if (delayMs > 0) return `**${figure(busy.perSecond)}** (${latencyOf(lone)})`;
      if (!lone || !baseLone || !baseBusy) return MISSING;
      return `**${(busy.perSecond / baseBusy.perSecond).toFixed(1)}** (${(lone.p50ms / baseLone.p50ms).toFixed(1)})`;
    }),
  );
};

/** Returns the lowest and the highest of a figure, or one number if they are printed alike. */
const rangeOf = (runs: readonly Point[], key: keyof Point, print: (value: number) => string): string => {
  const values = runs.map((run) => run[key]).filter((value) => typeof value === 'number');
  return values.length === 0 ? '' : [...new Set([Math.min(...values), Math.max(...values)].map(print))].join('–');
};

/** Returns a table with one row for each system and size. The small state of a system comes first. */
const pauseTableOf = (points: readonly Point[]): string => {
  const count = (value: number): string => value.toLocaleString('en');
  const rowOf = (system: string, runs: readonly Point[]): readonly string[] => [
    runs.length > 1 ? `${system}, ${runs.length} runs` : system,
    ...(['entries', 'perSecond', 'seconds'] as const).map((key) => rangeOf(runs, key, count)),
    (['p50ms', 'p99ms', 'p999ms'] as const).map((key) => rangeOf(runs, key, figure)).join(' / '),
    ...(['elections', 'forcedCollections', 'failed'] as const).map((key) => rangeOf(runs, key, count)),
  ];
  return markdownTableOf(
    ['System', 'Entries', 'Writes per second', 'Seconds', 'p50 / p99 / p99.9, ms', 'Elections', 'Forced collections', 'Failed writes'],
    [...new Set(points.map(({ system }) => system))].flatMap((system) => {
      const own = points.filter((point) => point.system === system);
      const sizes = [...new Set(own.map(({ entries }) => entries!))].sort((a, b) => a - b);
      return sizes.map((size) =>
        rowOf(
          system,
          own.filter(({ entries }) => entries === size),
        ),
      );
    }),
  );
};

const overloadTableOf = (points: readonly Point[]): string => {
  const loadOf = (point: Point): string => `${figure(point.offeredPerSecond!)}${point.isAfterOverload ? ' again' : ''}`;
  const loads = [...new Set(points.map(loadOf))];
  return tableOf(points, ['Offered calls per second', ...loads], (own) =>
    loads.map((load) => own.find((point) => loadOf(point) === load)).map((point) => (point?.perSecond === 0 ? '**0**' : cellOf(point))),
  );
};

const watchTableOf = (points: readonly Point[]): string => {
  const counts = [...new Set(points.map(({ watches }) => watches!))];
  return tableOf(points, ['p50 / p99, ms', ...counts.map((count) => `${count === 0 ? 'No' : figure(count)} watches`)], (own) =>
    counts.map((watches) => find(own, { watches })).map((point) => (point === undefined ? '' : latencyOf(point))),
  );
};

const outagesOf = (points: readonly Point[], system: string, transport: string): readonly number[] =>
  points.filter((point) => point.system === system && point.transport === transport).map(({ longestMs }) => longestMs!);

/** Lists the median outage over TCP and over NATS, if they were measured. */
const failoverTimesOf = (points: readonly Point[], system: string): string =>
  (['tcp', 'nats'] as const)
    .flatMap((transport) => {
      const outages = outagesOf(points, system, transport);
      return outages.length === 0 ? [] : `${figure(median(outages))} ms over ${TRANSPORT_LABELS[transport]}`;
    })
    .join(' and ');

const MAX_CALLERS = CALLERS.at(-1)!;

/** Returns the name of a rival, and the rate of `system` relative to it, with one caller and with `MAX_CALLERS`. */
const compare = (points: readonly Point[], system: string, rivalPrefix: string) => {
  const rival = points.find((point) => point.system.startsWith(rivalPrefix))?.system ?? rivalPrefix;
  const [lone, busy] = [1, MAX_CALLERS].map((callers) => {
    const [ours, theirs] = [system, rival].map((each) => find(points, { system: each, callers }));
    return ours && theirs && (ours.perSecond / theirs.perSecond).toFixed(1);
  });
  return lone && busy ? { rival, lone, busy } : undefined;
};

/** Describes the store at the highest offered rate, and after it. */
const overloadHeadlineOf = (points: readonly Point[]): string | undefined => {
  const own = points.filter(({ system }) => system === STORE);
  const [highest, after] = own.slice(-2);
  if (!highest || !after?.isAfterOverload) return undefined;
  const best = Math.max(...own.map(({ perSecond }) => perSecond));
  return `- Under an overload of ${figure(highest.offeredPerSecond!)} calls per second, with ${KEYS.length} keys each and at most ${figure(MAX_PENDING_CALLS)} pending, the store completes ${figure(highest.perSecond)} per second within ${DEADLINE_MS / 1000} s. Its best rate at any load is ${figure(best)}. Once the load is back at ${figure(after.offeredPerSecond!)} per second, it completes ${figure(after.perSecond)}${after.perSecond > 0 ? `, with a median of ${figure(after.p50ms)} ms` : ''}.`;
};

const watchHeadlineOf = (points: readonly Point[]): string | undefined => {
  const emission = find(points, { system: WATCH_ROWS.emission });
  if (!emission) return undefined;
  return `- With ${figure(emission.watches!)} live reads on a client, and ${figure(emission.perSecond)} writes per second, the affected read emits a median of ${figure(emission.p50ms)} ms after its write began.`;
};

const headlinesOf = ({
  products = [],
  etcd = [],
  actors = [],
  restate = [],
  transports = [],
  watches = [],
  failover = [],
  overload = [],
}: Results): string | undefined => {
  const [lone, busy, loneActor, busyActor] = [REPLICATED, SYNCHRONOUS_ACTORS].flatMap((system) =>
    [1, MAX_CALLERS].map((callers) => find([...products, ...actors], { system, callers })),
  );
  const follower = find(transports, { system: TRANSPORT_LABELS.tcp, callers: 1 });
  const [store, overHttp] = [compare(sustained(etcd), STORE, 'etcd'), compare(restate, `${ACTORS}, async`, 'Restate')];
  const [crash, hang] = [failoverTimesOf(failover, FAILURES.crash), failoverTimesOf(failover, FAILURES.hang)];
  const [overloaded, watched] = [overloadHeadlineOf(overload), watchHeadlineOf(watches)];
  if (!lone || !busy || !loneActor || !busyActor || !follower || !store || !overHttp || !crash || !hang || !overloaded || !watched)
    return undefined;
  return [
    `- The median write to a \`replicated\` value takes ${figure(lone.p50ms)} ms from the leader's process, and ${figure(follower.p50ms)} ms from a follower's. In the leader's process, ${MAX_CALLERS} concurrent callers reach ${figure(busy.perSecond)} writes per second.`,
    watched,
    `- The median synchronous write to a durable actor takes ${figure(loneActor.p50ms)} ms, and ${MAX_CALLERS} callers reach ${figure(busyActor.perSecond)} per second. Over HTTP/2, async methods run at ${overHttp.busy} times the rate of ${overHttp.rival} with ${MAX_CALLERS} callers, and at ${overHttp.lone} times its rate with one. The shared cores handicap Restate, which is multithreaded.`,
    `- The Redis-compatible store writes at ${store.busy} times the rate of ${store.rival} with ${MAX_CALLERS} connections, and at ${store.lone} times its rate with one. Both have clients written in C.`,
    `- If the leader's process exits, failover takes ${crash}. If its machine stops responding, it takes ${hang}.`,
    overloaded,
  ].join('\n');
};

/** Replaces the text between `<!-- NAME -->` and `<!-- end -->` for each block that is defined. */
const fill = (file: string, blocks: Readonly<Record<string, string | undefined>>): void => {
  const page = readFileSync(file, 'utf8');
  const filled = page.replace(/<!-- (?!end )([\w ]+) -->.*?<!-- end -->/gs, (old, name: string) =>
    blocks[name] === undefined ? old : `<!-- ${name} -->\n\n${blocks[name]}\n\n<!-- end -->`,
  );
  writeFileSync(file, filled);
};

/** Writes the tables, the charts and the README's headline figures into the checkout at `root`. Skips those that lack a section. */
export const writePages = (root: string, results: Results): void => {
  const { method, products, etcd, rivals, actors, restate, transports, networks, failover, pauses, pausesMethod } = results;
  const { watches, overload, overloadMethod } = results;
  const writes = rivals?.filter(({ isRead }) => !isRead);
  const reads = rivals?.filter(({ isRead }) => isRead);
  const libraries = products?.filter(({ system }) => system !== PLAIN_SQLITE);
  const own = libraries &&
    actors &&
    writes && [
      ...libraries,
      ...actors.filter(({ system }) => system === SYNCHRONOUS_ACTORS).map((point) => ({ ...point, system: ACTORS })),
      ...writes.filter(({ system }) => system === STORE),
    ];
  const plain = find(products ?? [], { system: PLAIN_SQLITE });
  fill(join(root, 'docs/design/benchmarks.md'), {
    method,
    products: libraries && loadTableOf(libraries, 'Writes', CALLERS),
    'plain sqlite':
      plain && `For comparison, one unreplicated SQLite database that syncs each insert reaches ${figure(plain.perSecond)} per second.`,
    etcd: etcd && `${loadTableOf(sustained(etcd), 'Writes from C clients', CALLERS)}\n\n${idleTableOf(etcd)}`,
    rivals: writes && reads && `${loadTableOf(writes, 'Writes', CALLERS)}\n\n${loadTableOf(reads, 'Reads', READERS)}`,
    actors: actors && loadTableOf(actors, 'Writes', CALLERS),
    restate: restate && loadTableOf(restate, 'Writes over HTTP/2', CALLERS),
    transports: transports && transportTableOf(transports),
    networks: networks && networkTableOf(networks),
    watches: watches && watchTableOf(watches),
    overload: overload && `${overloadTableOf(overload)}\n\n![Successful calls against offered load](../overload.svg)\n\n${overloadMethod}`,
    pauses: pauses && `${pauseTableOf(pauses)}\n\n${pausesMethod}`,
    failover:
      failover &&
      tableOf(failover, ['Failure of the leader', ...Object.values(TRANSPORT_LABELS)], (trials) =>
        Object.keys(TRANSPORT_LABELS).map((name) =>
          trials
            .filter(({ transport }) => transport === name)
            .map(({ longestMs }) => figure(longestMs!))
            .join('; '),
        ),
      ),
  });
  fill(join(root, 'README.md'), { headlines: headlinesOf(results) });
  if (own?.length) writeFileSync(join(root, 'docs/throughput.svg'), chartOf('Synod: latency against throughput', own));
  const rising = overload?.filter(({ isAfterOverload }) => !isAfterOverload);
  if (rising?.length) writeFileSync(join(root, 'docs/overload.svg'), overloadChartOf('The store and etcd under overload', rising));
  if (etcd?.length) writeFileSync(join(root, 'docs/rivals.svg'), chartOf('The store and etcd', sustained(etcd)));
};
