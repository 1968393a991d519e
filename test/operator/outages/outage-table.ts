import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { OutageCause } from '@synod/core/text';
import { expect, vi } from 'vitest';
import type { OperatorStatus } from '../../../packages/operator/dist/status/status.js';
import { called } from '../command.js';
import type { Deployment, Layout } from './deployment.js';

/** Only a hang reaches this timeout. */
const EVENTUALLY = { timeout: 240_000, interval: 1000 };

/** A way in which a cluster stops serving, and what the operator must see. */
export interface Outage {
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

/** Outages that follow each other in one deployment, because starting processes is most of the cost. */
interface Scenario extends Layout {
  readonly name: string;
  readonly outages: readonly Outage[];
}

const NO_QUORUM = { cause: 'NO_QUORUM', state: 'unavailable (no quorum)', alert: 'SynodNoQuorum' } as const;
const MAJORITY_DOWN = {
  ...NO_QUORUM,
  name: 'no majority is up',
  begin: (nodes: Deployment) => nodes.kill('b'),
  end: (nodes: Deployment) => nodes.start('b'),
  finding: /^Nothing can be decided in group counter\..* Start b/,
};
const TWO_NODES = { a: ['*'], b: ['*'] };
const STALLED = { cause: 'REPLICA_STALLED', state: 'unavailable (replica stalled)', alert: 'SynodReplicasStopped' } as const;
const clearFaults = (nodes: Deployment) => nodes.inject();
const blockerOf = ({ cluster }: Deployment): string => join(cluster.directory, 'blocker');

const statusOf = async (nodes: Deployment, id: string) =>
  ((await (await nodes.get(id, '/status')).json()) as OperatorStatus).groups.counter!;

/** Repeats `attempt` until it succeeds. */
export const eventually = <T>(nodes: Deployment, attempt: () => Promise<T>): Promise<T> =>
  vi.waitFor(() => nodes.supervise().then(attempt), EVENTUALLY);

/** Restarts b and c after `change` has been applied to their data directories. */
const restartWith = async (nodes: Deployment, change: (directory: string) => void): Promise<void> => {
  await nodes.kill('b', 'c');
  for (const id of ['b', 'c']) change(nodes.cluster.dataOf(id));
  await nodes.start('b', 'c');
};

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'with a node that does not vote',
    roles: { a: ['*'], b: ['*'], c: ['*'], d: ['proposer', 'learner'] },
    outages: [
      {
        name: 'a voter is missing at the first start',
        isAtFirstStart: true,
        ...NO_QUORUM,
        begin: (nodes) => nodes.start('a', 'b', 'd'),
        end: (nodes) => nodes.start('c'),
        finding: /the first start needs every voting node.* Start c.* No data is lost/,
      },
      {
        ...MAJORITY_DOWN,
        begin: (nodes) => nodes.kill('b', 'c'),
        end: (nodes) => nodes.start('b', 'c'),
        finding: /^Nothing can be decided in group counter\..* Start b and c/,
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
    ],
  },
  {
    name: 'with two replicas',
    roles: TWO_NODES,

    outages: [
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
        name: 'the memory is full',
        begin: (nodes) => nodes.inject('full memory'),
        end: clearFaults,
        cause: 'MEMORY_FULL',
        reads: true,
        state: 'reads only (memory full)',
        finding: /^Nodes a and b cannot add data in group counter, and no other node can\. The memory is full.* raise the budget/,
        alert: 'SynodGroupReadOnly',
      },
      {
        name: 'the replicas cannot compare their errors',
        begin: (nodes) => nodes.inject('small stack', 'isolated replica'),
        end: clearFaults,
        cause: 'REPLICA_CHECKING',
        state: 'unavailable (replica checking)',
        finding: /cannot serve requests in group counter, and no other node can\..* waits for the results of the other replicas/,
        alert: 'SynodReplicasStopped',
      },
    ],
  },
  {
    name: 'with EPaxos',
    program: 'epaxos',
    roles: TWO_NODES,
    outages: [MAJORITY_DOWN],
  },
  {
    name: 'with a register',
    program: 'register',
    roles: TWO_NODES,
    outages: [MAJORITY_DOWN],
  },
  {
    name: 'with a short log',
    program: 'short log',
    roles: { a: ['*'] },
    outages: [
      {
        name: 'no snapshot completes, and the log fills up',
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
        name: 'a command crashes every node',
        begin: async (nodes) => {
          nodes.mayCrash = true;
          await nodes.perform('a', 'crash').catch(() => 'the node died before it responded');
          await eventually(nodes, async () => {
            expect((await statusOf(nodes, 'a')).health?.state).toBe('quarantined');
          });
        },
        // After a minute the node retries the command, and crashes once more. So a skip may take effect without reporting success.
        end: (nodes) =>
          eventually(nodes, async () => {
            const { quarantined } = await statusOf(nodes, 'a');
            if (quarantined !== undefined) await called('skip', String(quarantined.slot), '--yes', '--at', nodes.at);
            expect(await nodes.perform('a', 'write', 20_000)).toBe('ok');
          }),
        cause: 'COMMAND_QUARANTINED',
        state: 'unavailable (command quarantined)',
        finding: /^Node a repeatedly died or hung at slot \d+.*"synod skip /,
        alert: 'SynodReplicasStopped',
      },
    ],
  },
  {
    name: 'with a worker thread',
    program: 'threads',
    roles: { a: ['*'] },
    outages: [
      {
        name: 'a command blocks the worker thread',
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
    ],
  },
  {
    name: 'with a state on disk',
    program: 'on disk',
    roles: { a: ['*'] },
    outages: [
      {
        name: 'the state machine reports that it must wait',
        ...STALLED,
        begin: (nodes) => nodes.inject('full state disk'),
        end: clearFaults,
        finding: /^Node a cannot serve requests in group counter, and no other node can\. The disk of the state is full/,
      },
      {
        name: 'the state machine stays busy',
        ...STALLED,
        begin: (nodes) => nodes.inject('busy state'),
        end: clearFaults,
        finding: /^Node a cannot serve requests in group counter, and no other node can\. The replica has not executed slot \d+/,
      },
    ],
  },
  {
    name: 'with a repair',
    roles: { a: ['*'], b: ['learner'] },
    outages: [
      {
        name: 'a replica needs the state of one that is down',
        begin: async (nodes) => {
          await nodes.perform('a', 'faults', ['small stack', 'lost snapshots']);
          await eventually(nodes, async () => {
            await nodes.perform('a', 'write', 1000);
            expect((await statusOf(nodes, 'a')).health?.state).toBe('repairing');
          });
          await nodes.kill('b');
        },
        end: async (nodes) => {
          await nodes.inject();
          await nodes.start('b');
        },
        cause: 'REPLICA_REPAIRING',
        state: 'unavailable (replica repairing)',
        finding: /^Node a cannot serve requests in group counter, and no other node can\. The replica's health is "repairing"/,
        alert: 'SynodReplicasStopped',
      },
    ],
  },
  {
    name: 'with one replica',
    roles: { a: ['proposer', 'leader', 'acceptor'], b: ['learner'] },
    outages: [
      {
        name: 'the only replica is down',
        begin: (nodes) => nodes.kill('b'),
        end: (nodes) => nodes.start('b'),
        cause: 'NO_REPLICA',
        state: 'unavailable (no replica)',
        finding: /No node that executes commands can be reached \(b\)/,
        alert: 'SynodReplicasStopped',
      },
    ],
  },
];
