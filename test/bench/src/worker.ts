import { closedLoop, type Load, type Target } from './closed-loop.js';
import type { IdleNode } from './idle-node.js';
import type { Assignment, Request, Response } from './protocol.js';
import type { SqliteNode } from './sqlite/node.js';

/** A process of the bench: it is told its role, says `ready`, and then runs loads and tells what it has used. */
const tell = (response: Response): void => {
  process.send?.(response);
};

/** Of a server that does not answer its words say enough; of a mistake in this program, where it is. */
const isMistake = (error: Error): boolean => [TypeError, ReferenceError, RangeError].some((kind) => error instanceof kind);

const failed = (error: unknown): void =>
  tell({ failed: error instanceof Error ? (isMistake(error) && error.stack) || error.message : String(error) });

/** ms that answers may take once the load has ended. */
const PATIENCE = 60_000;

/** The target of each of so many clients. */
let connect: ((clients: number) => Promise<readonly Target[]>) | undefined;

let idleNode: IdleNode | undefined;
let sqliteNode: SqliteNode | undefined;

/** All clients of one process share its target. */
const share = (target: Target | undefined): void => {
  if (target !== undefined) connect = async (clients) => new Array<Target>(clients).fill(target);
};

/** Each role loads what it needs, and no more: how long a node takes to start is measured, too. */
const begin = async (assignment: Assignment): Promise<void> => {
  switch (assignment.role) {
    case 'synod node':
      return (await import('./synod.js')).synodNode(assignment.config, assignment.id);
    case 'synod client':
      return share(await (await import('./synod.js')).synodClient(assignment.config, assignment.bytes));
    case 'synod in one process': {
      const { protocol, storage, directory, bytes } = assignment;
      return share(await (await import('./synod.js')).synodWhole(protocol, storage, directory, bytes));
    }
    case 'connections':
      connect = (await import('./connections/clients.js')).connections(assignment.language, assignment.port, assignment.bytes);
      return;
    case 'idle node':
      idleNode = await (await import('./idle-node.js')).startIdleNode(assignment.options);
      return share(idleNode.target);
    case 'distant node':
      return share(await (await import('./distance/node.js')).startDistantNode(assignment.options));
    case 'sqlite node':
      sqliteNode = await (await import('./sqlite/node.js')).startSqliteNode(assignment.options);
      return share(sqliteNode.target);
    case 'sqlite alone':
      return share((await import('./sqlite/unreplicated.js')).sqliteAlone(assignment.directory, assignment.bytes));
    case 'bare process':
      return share(await (await import('./bare-loop/index.js')).bareProcess(assignment.bare, assignment.id));
    case 'bare loop in one process':
      return share(await (await import('./bare-loop/index.js')).bareWhole(assignment.bare));
  }
};

const run = async (load: Load): Promise<void> => {
  if (connect === undefined) throw new Error('this process is no client');
  const late = setTimeout(() => failed(new Error(`no answer within ${PATIENCE / 1000} s`)), load.seconds * 1000 + PATIENCE);
  try {
    tell({ measured: await closedLoop(load, await connect(load.clients)) });
  } finally {
    clearTimeout(late);
  }
};

process.on('message', (request: Request) => {
  if (request === 'usage') {
    const { user, system } = process.cpuUsage();
    tell({
      usage: { cpuMicroseconds: user + system, rssBytes: process.memoryUsage.rss(), peakBytes: process.resourceUsage().maxRSS * 1024 },
    });
  } else if (request === 'heartbeats' || request === 'idle cost') {
    if (idleNode === undefined) failed(new Error('this process is no idle node'));
    else tell(request === 'heartbeats' ? { heartbeats: idleNode.heartbeats() } : { idleCost: idleNode.cost() });
  } else if ('task' in request) {
    if (sqliteNode === undefined) failed(new Error('this process is no node with SQLite'));
    else sqliteNode.do(request).then((done) => tell({ done }), failed);
  } else if ('run' in request) run(request.run).catch(failed);
  else begin(request).then(() => tell('ready'), failed);
});
// The bench is over, however it ended; what these processes hold is in a temporary directory.
process.on('disconnect', () => process.exit(0));
