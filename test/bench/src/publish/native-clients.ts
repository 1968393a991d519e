/** Load generators written in C, which take little CPU time from servers on the same machine. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findProgram } from '../../../../packages/redis-store/dist/cluster/find-program.js';
import { putRequest } from '../connections/etcd-connection.js';
import { NotInstalledError } from '../connections/server-process.js';
import type { Point } from './results.js';

/** Overwrites one key `writes` times, over one connection per caller. Rejects unless every write succeeds. */
export type NativeClient = (callers: number, writes: number) => Promise<Pick<Point, 'perSecond' | 'p50ms' | 'p99ms'>>;

const RUN_TIMEOUT_MS = 120_000;

const execute = async (program: string, debianPackage: string, args: readonly (string | number)[]): Promise<string> => {
  const path = findProgram(program);
  if (path === undefined) throw new NotInstalledError(`there is no ${program} on this machine: apt-get install ${debianPackage}`);
  return (await promisify(execFile)(path, args.map(String), { timeout: RUN_TIMEOUT_MS })).stdout;
};

export const storeClient =
  (port: number, bytes: number): NativeClient =>
  async (callers, writes) => {
    const csv = await execute('redis-benchmark', 'redis-tools', [
      '-p',
      port,
      '-c',
      callers,
      '-n',
      writes,
      '-d',
      bytes,
      '-t',
      'set',
      '--csv',
    ]);
    const [head, row] = csv.trim().replaceAll('"', '').split('\n').slice(-2);
    const column = (name: string): number => {
      const cell = row?.split(',')[head!.split(',').indexOf(name)];
      if (cell === undefined) throw new Error(`redis-benchmark printed no ${name}. Use version 6.2 or newer`);
      return Number(cell);
    };
    return { perSecond: column('rps'), p50ms: column('p50_latency_ms'), p99ms: column('p99_latency_ms') };
  };

export const etcdClient = (port: number, bytes: number, directory: string): NativeClient => {
  const [url, body, log] = [`http://127.0.0.1:${port}`, join(directory, 'put.bin'), join(directory, 'requests.tsv')];
  writeFileSync(body, putRequest('key', Buffer.alloc(bytes, 'x')));
  const request = ['-d', body, '-H', 'content-type: application/grpc', '-H', 'te: trailers', `${url}/etcdserverpb.KV/Put`];
  let expectedPuts = 0;
  return async (callers, writes) => {
    writeFileSync(log, '');
    await execute('h2load', 'nghttp2-client', ['-c', callers, '-n', writes, '-m', 1, '--log-file', log, ...request]);
    // gRPC reports an error in a trailer, which h2load ignores.
    expectedPuts += writes;
    const puts = Number(/^etcd_mvcc_put_total (.*)$/m.exec(await (await fetch(`${url}/metrics`)).text())?.[1]);
    if (puts !== expectedPuts) throw new Error(`etcd has executed ${puts} of ${expectedPuts} writes`);
    // A row has the start in µs, the HTTP status, and the duration in µs.
    const rows = readFileSync(log, 'utf8')
      .trim()
      .split('\n')
      .map((line) => line.split('\t').map(Number) as [number, number, number]);
    const firstUs = rows.reduce((first, [start]) => Math.min(first, start), Number.POSITIVE_INFINITY);
    const lastUs = rows.reduce((last, [start, , duration]) => Math.max(last, start + duration), 0);
    const latenciesMs = Float64Array.from(rows, ([, , duration]) => duration / 1000).sort();
    const at = (quantile: number): number => latenciesMs[Math.floor((writes - 1) * quantile)]!;
    return { perSecond: (writes * 1e6) / (lastUs - firstUs), p50ms: at(0.5), p99ms: at(0.99) };
  };
};
