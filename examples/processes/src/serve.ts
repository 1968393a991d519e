import { readSync } from 'node:fs';
import type { Node } from 'synod';
import type { Word } from './child.ts';
import { tell } from './words.ts';

/** A node's reports to the parent process: that it is running, and each election that it wins, with the ballot round. */
export type NodeWords = { readonly is: 'running' } | { readonly is: 'leading'; readonly round: number };

/** Starts a node, and runs it until this process is asked to stop or its parent exits. */
export const serve = (node: Node): void => {
  const stop = (): void => void node.stop$().subscribe({ error: fail, complete: () => process.exit(0) });
  process.once('SIGTERM', stop);
  process.once('disconnect', stop);
  // Ctrl-C reaches all processes of a terminal; the parent decides when this one stops.
  process.on('SIGINT', () => {});
  // The read blocks the event loop until the parent calls `goOn`. Unlike SIGSTOP, this also works on Windows.
  process.on('message', ({ is }: Word) => is === 'freeze' && readSync(0, Buffer.alloc(1)));
  node.failure$.subscribe(fail);
  // Subscribe before the start: on a busy machine the node may be elected before its start completes.
  node.events$.subscribe(({ event, ballot }) => {
    if (event === 'leading') tell({ is: 'leading', round: Number.parseInt(String(ballot), 10) } satisfies NodeWords);
  });
  node.start$().subscribe({ error: fail, complete: () => tell({ is: 'running' } satisfies NodeWords) });
  if (!process.connected) stop();
};

const fail = (error: unknown): never => {
  console.error(error instanceof Error ? error.message : error);
  process.exit(1);
};
