import { expect, test } from 'vitest';
import type { Finding } from '../../../packages/operator/src/diagnosis/finding.js';
import { called } from '../command.js';
import { expectAlerts } from '../monitoring/alert-rules.js';
import { Deployment } from './deployment.js';
import { eventually, type Outage, SCENARIOS } from './outage-table.js';
import { livePageOf, type Scrape, scrape, seriesOf } from './outputs.js';

const SHORT_DEADLINE_MS = 1000;
const LONG_DEADLINE_MS = 20_000;

const blocking = (findings: readonly Finding[]): readonly string[] =>
  findings.filter(({ weight }) => weight === 'nothing commits').map(({ text, advice }) => `${text} ${advice}`);

/** Reads every output except the log. */
const outputsOf = async (nodes: Deployment) => {
  const [status, why, page, ready] = await Promise.all([
    called('status', '--at', nodes.at),
    called('why', '--json', '--at', nodes.at),
    livePageOf(nodes, 'a'),
    nodes.get('a', '/readyz'),
  ]);
  // Scraped last: an alert needs every node to have noticed the outage, which only the verdicts above establish.
  const metrics = await scrape(nodes);
  const { verdicts, findings } = JSON.parse(why.out);
  const causes = [...metrics.keys()].flatMap((series) => /^synod_group_outage\{.*cause="(\w+)"/.exec(series)?.[1] ?? []);
  return {
    metrics,
    exits: [status.exit, why.exit],
    shown: {
      status: /^counter +\S+ +\S+ +(.*)$/m.exec(status.out)?.[1],
      why: [verdicts.counter, blocking(findings)[0]],
      page: [page.view.groups[0]?.verdict, blocking(page.findings)[0]],
      causes: [...new Set(causes)],
      ready: ready.status,
    },
  };
};

/** Returns the nodes whose latest log line about the group's verdict contains `text`. */
const nodesThatLog = (nodes: Deployment, text: string): readonly string[] =>
  nodes.responding.filter((id) =>
    nodes.cluster
      .node(id)
      .output.match(/group counter (has been|is available).*/g)
      ?.at(-1)
      ?.includes(text),
  );

const untilServing = (nodes: Deployment): Promise<Scrape> =>
  eventually(nodes, async () => {
    for (const action of ['write', 'read'] as const) expect(await nodes.perform('a', action, LONG_DEADLINE_MS)).toBe('ok');
    const { shown, metrics } = await outputsOf(nodes);
    const serves = [expect.objectContaining({ writes: true, reads: true }), undefined];
    expect(shown).toEqual({ status: 'serves', why: serves, page: serves, causes: [], ready: 200 });
    expect(nodesThatLog(nodes, 'has been')).toEqual([]);
    return metrics;
  });

const untilReported = (nodes: Deployment, { cause, reads, state, finding }: Outage): Promise<Scrape> =>
  eventually(nodes, async () => {
    // An idle group notices some faults only when it has work.
    expect(await nodes.perform('a', 'write', SHORT_DEADLINE_MS)).toMatch(/^refused/);
    expect(nodesThatLog(nodes, reads ? 'has been read-only for' : 'has been unavailable for')).not.toEqual([]);
    expect(await nodes.perform('a', 'read', reads ? LONG_DEADLINE_MS : SHORT_DEADLINE_MS)).toMatch(reads ? /^ok/ : /^refused/);
    const { shown, exits, metrics } = await outputsOf(nodes);
    const outage = [expect.objectContaining({ writes: false, reads: reads === true, cause }), expect.stringMatching(finding)];
    // An outage that a pending write explains leaves a node ready for 30 s.
    const stalledSeconds = Number(metrics.get('synod_disk_stalled_seconds{job="synod",instance="a"}'));
    const isReady = reads || (stalledSeconds > 0 && stalledSeconds < 30);
    expect(shown).toEqual({ status: state, why: outage, page: outage, causes: [cause], ready: isReady ? 200 : 503 });
    expect(exits).toEqual([1, 1]);
    return metrics;
  });

/** Expects that exactly the given critical alerts fire at the end of each period. A period repeats its scrape for five minutes. */
const expectCritical = (periods: readonly (readonly [scrape: Scrape, ...alerts: string[]])[]): void => {
  const series = seriesOf(
    periods.map(([scrape]) => scrape),
    5,
  );
  const expected = Object.fromEntries(periods.map(([, ...alerts], i) => [`${5 * i + 4}m`, alerts]));
  expectAlerts(expected, { series, interval: '1m', severity: 'critical' });
};

test.concurrent.for(SCENARIOS)('every output shows the verdict until its cause ends, $name', async (scenario, context) => {
  const nodes = await Deployment.open(scenario, context);
  const periods: [Scrape, ...string[]][] = [];
  if (!scenario.outages[0]?.isAtFirstStart) {
    await nodes.start(...nodes.ids);
    periods.push([await untilServing(nodes)]);
  }
  for (const outage of scenario.outages) {
    // Only a failed test shows its output.
    console.log(`Outage: ${outage.name}`);
    await outage.begin(nodes);
    periods.push([await untilReported(nodes, outage), outage.alert]);
    await outage.end(nodes);
    periods.push([await untilServing(nodes)]);
  }
  expectCritical(periods);
});

test.concurrent('while no node runs, the commands fail and an alert fires', async (context) => {
  const nodes = await Deployment.open({ roles: { a: ['*'] }, program: 'on disk' }, context);
  await nodes.start('a');
  const before = await untilServing(nodes);

  // A failed replica stops its node, which closes its operator port like a node that was killed.
  await nodes.inject('broken state');
  await eventually(nodes, async () => {
    await nodes.perform('a', 'write', SHORT_DEADLINE_MS);
    expect(nodes.cluster.node('a').output).toMatch(/node a failed: .*the state is unreadable/);
    for (const command of ['status', 'why'])
      expect(await called(command, '--at', nodes.at)).toMatchObject({ exit: 3, errors: expect.stringContaining('Start the nodes') });
  });
  await nodes.kill('a');
  const down = await scrape(nodes);

  await nodes.startWith('a', 'hung disk');
  const starting = await eventually(nodes, async () => {
    expect(await called('status', '--at', nodes.at)).toMatchObject({ exit: 1, out: expect.stringMatching(/^a +starting/m) });
    expect(await called('why', '--at', nodes.at)).toMatchObject({ exit: 1, out: expect.stringContaining('Node a is starting') });
    expect((await nodes.get('a', '/readyz')).status).toBe(503);
    return scrape(nodes);
  });

  await nodes.inject();
  expectCritical([[before], [down, 'SynodClusterDown'], [starting, 'SynodClusterDown'], [await untilServing(nodes)]]);
});
