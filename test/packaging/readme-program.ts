import { readFile } from 'node:fs/promises';
import { freePorts } from '../../packages/redis-store/src/cluster/reserve-ports.js';
import { runningNatsServer } from '../support/nats-server.js';
import { Program } from '../support/program.js';
import type { Project } from './project.js';

const NODES = ['a', 'b', 'c'];

/** The README's first program, on free ports and with a NATS server of the current test. */
export const readmeProgram = async (): Promise<string> => {
  const [, source = ''] = /^```ts\n(.*?)^```/ms.exec(await readFile(new URL('../../README.md', import.meta.url), 'utf8')) ?? [];
  const { url } = await runningNatsServer();
  const ports = await freePorts(NODES.length);
  const placed = source.replace(/nats:\/\/[\w.:]+/g, url).replace(/tcp:\/\/[\w.:]+/g, () => `tcp://127.0.0.1:${ports.pop()}`);
  if (!placed.includes(url) || ports.length > 0)
    throw new Error("the README's first program names no NATS server, or fewer than three peers");
  return placed;
};

/** Runs `file` on three processes until each has printed its total, and kills them. Returns the totals in ascending order. */
export const totalsOver = async (transport: 'zmq' | 'nats', project: Project, file: string): Promise<number[]> => {
  const TOTAL = /total: (\d+)\n/;
  // pnpm sets NODE_PATH, through which the programs would find the checkout's modules.
  const environment = { NODE_PATH: '', NO_COLOR: '1', FORCE_COLOR: undefined };
  const nodes = NODES.map((self) => new Program([process.execPath, file, self, transport], environment, project.folder));
  try {
    await Promise.all(nodes.map((node) => node.prints(TOTAL)));
    return nodes.map(({ output }) => Number(TOTAL.exec(output)?.[1])).sort((a, b) => a - b);
  } finally {
    for (const { child } of nodes) child.kill('SIGKILL');
    await Promise.all(nodes.map(({ code }) => code));
  }
};
