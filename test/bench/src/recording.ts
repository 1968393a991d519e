import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { type Profiler, Session } from 'node:inspector/promises';
import { join, resolve } from 'node:path';
import { colocated, logger, silentLogger } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import { recorder } from '../../../packages/operator/dist/index.js';
import { freePorts } from '../../../packages/redis-store/dist/cluster/reserve-ports.js';
import { storageIn } from '../../../packages/redis-store/dist/node-components.js';
import { type StoreNode, startStoreOn } from '../../../packages/redis-store/dist/start-store-node.js';
import { agreementOf, type BenchProtocol } from './agreements.js';
import { closedLoop } from './closed-loop.js';
import type { BenchOptions } from './options.js';
import { mustLive, targetOf } from './synod.js';

const IDS = ['a', 'b', 'c'] as const;
const CLIENTS = 16;
/** The sampling interval in µs. */
const EVERY = 200;

type Options = Pick<BenchOptions, 'protocols' | 'storages' | 'seconds' | 'warmup' | 'directory' | 'bytes'>;

/**
 * Measures the share of CPU time that nodes spend on tracing and recording, with V8's sampling profiler. Comparing runs with and
 * without the recorder would need very long runs on an idle machine to show so small a difference.
 */
export const measureRecording = async (options: Options): Promise<string> => {
  const lines: string[] = [];
  for (const protocol of options.protocols) lines.push(await measured(protocol, options));
  return lines.join('\n');
};

const measured = async (protocol: BenchProtocol, { storages, seconds, warmup, directory, bytes }: Options): Promise<string> => {
  mkdirSync(resolve(directory), { recursive: true });
  const folder = mkdtempSync(join(resolve(directory), 'bench-'));
  const ports = await freePorts(IDS.length);
  const peers = Object.fromEntries(IDS.map((id, i) => [id, `127.0.0.1:${ports[i]}`]));
  const start = (self: string): Promise<StoreNode> =>
    startStoreOn(
      agreementOf(protocol),
      { self, cluster: colocated(IDS) },
      tcpTransport({ listen: peers[self] as string, peers }),
      storageIn(storages[0]!, join(folder, self)),
      logger(silentLogger),
      recorder(),
    );
  const nodes = await Promise.all(IDS.map(start));
  try {
    for (const node of nodes) mustLive(node);
    const target = await targetOf(nodes[0]!, bytes);
    const run = (length: number) => closedLoop({ clients: CLIENTS, seconds: length, bytes, reads: 0 }, Array(CLIENTS).fill(target));
    await run(warmup);
    const session = new Session();
    session.connect();
    await session.post('Profiler.enable');
    await session.post('Profiler.setSamplingInterval', { interval: EVERY });
    await session.post('Profiler.start');
    const { operations } = await run(seconds);
    const { profile } = await session.post('Profiler.stop');
    session.disconnect();
    const { part, samples } = partOfRecorder(profile);
    return `${protocol}: ${(100 * part).toFixed(2)} % of the time of three nodes, in ${samples} samples and ${operations} commands`;
  } finally {
    for (const { node } of nodes) await node.stop();
    rmSync(folder, { recursive: true, force: true });
  }
};

/** Returns true for frames of the recorder, and of the tracing that only it needs. */
const isOfRecorder = ({ url, functionName }: Profiler.ProfileNode['callFrame']): boolean =>
  url.includes('/recorder/') || (url.includes('/actor/') && (functionName === 'rule' || functionName === 'trace'));

const partOfRecorder = ({ nodes, samples = [] }: Profiler.Profile): { readonly part: number; readonly samples: number } => {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const callers = new Map(nodes.flatMap(({ id, children = [] }) => children.map((child): [number, number] => [child, id])));
  const isRecording = (id: number | undefined): boolean => {
    const node = id === undefined ? undefined : byId.get(id);
    return node !== undefined && (isOfRecorder(node.callFrame) || isRecording(callers.get(node.id)));
  };
  const busy = samples.filter((id) => byId.get(id)?.callFrame.functionName !== '(idle)');
  return { part: busy.filter(isRecording).length / busy.length, samples: busy.length };
};
