import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OutageCause } from '@synod/core/text';
import type { OperatorStatus } from '@synod/operator';
import { expect, test, vi } from 'vitest';
import type { Finding } from '../../../packages/operator/src/command/diagnosis/finding.js';
import { called } from '../command.js';
import { expectAlerts } from '../monitoring/alert-rules.js';
import { Deployment, type Layout } from './deployment.js';
import { livePageOf, type Scrape, scrape, seriesOf } from './outputs.js';

/** Only a hang reaches this timeout. */
const EVENTUALLY = { timeout: 240_000, interval: 1000 };
const SHORT_DEADLINE_MS = 1000;
const LONG_DEADLINE_MS = 20_000;

/** A way in which a cluster stops serving, and what the operator must see. */
interface Outage extends Layout {
  readonly name: string;
  /** True if `begin` starts the nodes itself, so that the cluster has never served. */
  readonly isAtFirstStart?: boolean;
  begin(deployment: Deployment): unknown;
  end(deployment: Deployment): unknown;
  readonly cause: OutageCause;
  readonly reads?: true;
  /** The group's `STATE` in `synod status`. */
  readonly state: string;
  /** The first finding of `synod why` and of the live page, with its advice. */
  readonly finding: RegExp;
  readonly alert: string;
}

const NO_QUORUM = { cause: 'NO_QUORUM', state: 'unavailable (no quorum)', alert: 'SynodNoQuorum' } as const;
const MAJORITY_DOWN = {
  ...NO_QUORUM,
  begin: (nodes: Deployment) => nodes.kill('b', 'c'),
  end: (nodes: Deployment) => nodes.start('b', 'c'),
  finding: /^Nothing can be decided in group counter\..* Start b and c/,
};
const clearFaults = (nodes: Deployment) => nodes.inject('none');
const blockerOf = ({ cluster }: Deployment): string => join(cluster.directory, 'blocker');

const statusOf = async (nodes: Deployment, id: string) =>
  ((await (await nodes.get(id, '/status')).json()) as OperatorStatus).groups.counter!;

/** Repeats `attempt` until it succeeds. */
const eventually = <T>(nodes: Deployment, attempt: () => Promise<T>): Promise<T> =>
  vi.waitFor(() => nodes.supervise().then(attempt), EVENTUALLY);

/** Restarts b and c after `change` has been applied to their data directories. */
const restartWith = async (nodes: Deployment, change: (directory: string) => void): Promise<void> => {
  await nodes.kill('b', 'c');
  for (const id of ['b', 'c']) change(nodes.cluster.dataOf(id));
  await nodes.start('b', 'c');
};

const OUTAGES: readonly Outage[] = [
  { name: 'a majority is down', ...MAJORITY_DOWN },
  { name: 'a majority of an EPaxos group is down', program: 'epaxos', ...MAJORITY_DOWN },
  { name: 'a majority of a register is down', program: 'register', ...MAJORITY_DOWN },
  {
    name: 'a majority is down, and a node that cannot notice it is up',
    roles: { a: ['*'], b: ['*'], c: ['*'], d: ['proposer', 'learner'] },
    ...MAJORITY_DOWN,
  },
  {
    name: 'a voter is missing at the first start',
    isAtFirstStart: true,
    ...NO_QUORUM,
    begin: (nodes) => nodes.start('a', 'b'),
    end: (nodes) => nodes.start('c'),
    finding: /the first start needs every voting node.* Start c.* No data is lost/,
  },
  {
    name: 'a majority hangs',
    ...NO_QUORUM,
    begin: (nodes) => nodes.signal('SIGSTOP', 'b', 'c'),
    end: (nodes) => nodes.signal('SIGCONT', 'b', 'c'),
    finding: /^Nothing can be decided.* Resume b and c, which are hung/,
  },
  {
    name: 'the network loses all frames',
    ...NO_QUORUM,
    begin: (nodes) => nodes.inject('lost frames'),
    end: clearFaults,
    finding: /^Nothing can be decided in group counter\. No node leads/,
  },
  {
    name: 'a majority has lost its data',
    ...NO_QUORUM,
    begin: (nodes) => restartWith(nodes, (directory) => renameSync(directory, `${directory}.old`)),
    end: (nodes) =>
      restartWith(nodes, (directory) => {
        rmSync(directory, { recursive: true });
        renameSync(`${directory}.old`, directory);
      }),
    finding: /^Nothing can be decided.*lost data/,
  },
  {
    name: 'all disks hang',
    ...NO_QUORUM,
    begin: (nodes) => nodes.inject('hung disk'),
    end: clearFaults,
    finding: /^Nothing can be decided.* writes to disk are pending/,
  },
  {
    name: 'the disks are full',
    begin: (nodes) => nodes.inject('full disk'),
    end: clearFaults,
    cause: 'DISKS_FULL',
    reads: true,
    state: 'reads only (disk full)',
    finding: /^New commands are refused in group counter, but reads still work: the disks of .*5\.0 MB left/,
    alert: 'SynodGroupReadOnly',
  },
  {
    name: 'no snapshot completes, and the log fills up',
    program: 'short log',
    begin: async (nodes) => {
      await nodes.inject('hung snapshot');
      await nodes.perform('a', 'fill');
    },
    end: clearFaults,
    cause: 'LOG_FULL',
    reads: true,
    state: 'reads only (log full)',
    finding: /The log is full.* check why their snapshots fail/,
    alert: 'SynodGroupReadOnly',
  },
  {
    name: 'the memory is full',
    program: 'memory',
    begin: (nodes) => nodes.inject('full memory'),
    end: clearFaults,
    cause: 'MEMORY_FULL',
    reads: true,
    state: 'reads only (memory full)',
    finding: /^Nodes a, b and c cannot serve writes in group counter, and no other node can\. The memory is full.* raise the budget/,
    alert: 'SynodGroupReadOnly',
  },
  {
    name: 'a command crashes every node',
    begin: async (nodes) => {
      nodes.mayCrash = true;
      await nodes.perform('a', 'crash').catch(() => 'the node died before it responded');
      await eventually(nodes, async () => {
        for (const id of nodes.ids) expect((await statusOf(nodes, id)).health?.state).toBe('quarantined');
      });
    },
    // After a minute the nodes retry the command, and crash once more.
    end: (nodes) =>
      eventually(nodes, async () => {
        const { slot } = (await statusOf(nodes, 'a')).quarantined!;
        expect(await called('skip', String(slot), '--yes', '--at', nodes.at)).toMatchObject({ exit: 0 });
      }),
    cause: 'COMMAND_QUARANTINED',
    state: 'unavailable (command quarantined)',
    finding: /^Nodes a, b and c repeatedly died or hung at slot \d+.*"synod skip /,
    alert: 'SynodReplicasStopped',
  },
  {
    name: 'a command blocks the worker thread',
    roles: { a: ['*'] },
    program: 'threads',
    begin: (nodes) => {
      writeFileSync(blockerOf(nodes), '');
      return nodes.perform('a', 'block', blockerOf(nodes));
    },
    end: (nodes) => rmSync(blockerOf(nodes)),
    cause: 'THREAD_BLOCKED',
    state: 'unavailable (thread blocked)',
    finding: /^Node a cannot serve requests in group counter, and no other node can\. The worker thread/,
    alert: 'SynodReplicasStopped',
  },
  {
    name: 'the only replica is down',
    roles: { a: ['proposer', 'leader', 'acceptor'], b: ['learner'] },
    begin: (nodes) => nodes.kill('b'),
    end: (nodes) => nodes.start('b'),
    cause: 'NO_REPLICA',
    state: 'unavailable (no replica)',
    finding: /No node that executes commands can be reached \(b\)/,
    alert: 'SynodReplicasStopped',
  },
];

const blocking = (findings: readonly Finding[]): readonly string[] =>
  findings.filter(({ weight }) => weight === 'nothing commits').map(({ text, advice }) => `${text} ${advice}`);

/** Reads every output except the log. */
const outputsOf = async (nodes: Deployment) => {
  const [status, why, page, metrics, ready] = await Promise.all([
    called('status', '--at', nodes.at),
    called('why', '--json', '--at', nodes.at),
    livePageOf(nodes, 'a'),
    scrape(nodes),
    nodes.get('a', '/readyz'),
  ]);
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
    expect(shown).toEqual({ status: state, why: outage, page: outage, causes: [cause], ready: reads ? 200 : 503 });
    expect(exits).toEqual([1, 1]);
    return metrics;
  });

/** Expects that only `alert` is critical at the end of the outage, and none before or after. Each scrape stands for five minutes. */
const expectCritical = (alert: string, before: Scrape, during: Scrape, after: Scrape): void =>
  expectAlerts(
    { ...(before.size > 0 && { '4m': [] }), '9m': [alert], '14m': [] },
    { series: seriesOf([before, during, after], 5), interval: '1m', severity: 'critical' },
  );

const startServing = async (nodes: Deployment): Promise<Scrape> => {
  await nodes.start(...nodes.ids);
  return untilServing(nodes);
};

test.concurrent.for(OUTAGES.map((each) => [each.name, each] as const))(
  'when %s, every output shows the verdict until the cause ends',
  async ([, outage], context) => {
    const nodes = await Deployment.open(outage, context);
    const before: Scrape = outage.isAtFirstStart ? new Map() : await startServing(nodes);
    await outage.begin(nodes);
    const during = await untilReported(nodes, outage);
    await outage.end(nodes);
    expectCritical(outage.alert, before, during, await untilServing(nodes));
  },
);

test.concurrent('when all nodes are down, the commands fail and an alert fires until the nodes are back', async (context) => {
  const nodes = await Deployment.open({ roles: { a: ['*'] } }, context);
  const before = await startServing(nodes);
  await nodes.kill('a');
  for (const command of ['status', 'why'])
    expect(await called(command, '--at', nodes.at)).toMatchObject({ exit: 3, errors: expect.stringContaining('Start the nodes') });
  expectCritical('SynodClusterDown', before, await scrape(nodes), await startServing(nodes));
});
