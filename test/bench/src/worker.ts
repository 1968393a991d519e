import { closedLoop, type Load, type Target } from './closed-loop.js';
import type { IdleNode } from './idle-node.js';
import type { Assignment, Request, Response } from './protocol.js';
import type { LibraryNode } from './publish/library-node.js';
import type { SqliteNode } from './sqlite/node.js';

/** A worker process. It receives its role, replies `ready`, and then runs loads and reports its resource usage. */
const reply = (response: Response): void => {
  process.send?.(response);
};

/** Returns true for a programming error, whose stack is reported. For an unresponsive server, the message is enough. */
const isMistake = (error: Error): boolean => [TypeError, ReferenceError, RangeError].some((kind) => error instanceof kind);

const failed = (error: unknown): void =>
  reply({ failed: error instanceof Error ? (isMistake(error) && error.stack) || error.message : String(error) });

/** The timeout for replies after the load has ended, in ms. */
const REPLY_TIMEOUT_MS = 60_000;

/** Returns one target for each client. */
let connect: ((clients: number) => Promise<readonly Target[]>) | undefined;

let idleNode: IdleNode | undefined;
let libraryNode: LibraryNode | undefined;
let sqliteNode: SqliteNode | undefined;

/** All clients of one process share its target. */
const share = (target: Target | undefined): void => {
  if (target !== undefined) connect = async (clients) => new Array<Target>(clients).fill(target);
};

/** Each role imports only its own modules, because the startup time of a node is measured too. */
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
    case 'library node':
      libraryNode = await (await import('./publish/library-node.js')).startLibraryNode(assignment.options);
      return share(libraryNode.target);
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
  const late = setTimeout(() => failed(new Error(`no answer within ${REPLY_TIMEOUT_MS / 1000} s`)), load.seconds * 1000 + REPLY_TIMEOUT_MS);
  try {
    reply({ measured: await closedLoop(load, await connect(load.clients)) });
  } finally {
    clearTimeout(late);
  }
};

process.on('message', (request: Request) => {
  if (request === 'usage') {
    const { user, system } = process.cpuUsage();
    reply({
      usage: { cpuMicroseconds: user + system, rssBytes: process.memoryUsage.rss(), peakBytes: process.resourceUsage().maxRSS * 1024 },
    });
  } else if (request === 'heartbeats' || request === 'idle cost') {
    if (idleNode === undefined) failed(new Error('this process is no idle node'));
    else reply(request === 'heartbeats' ? { heartbeats: idleNode.heartbeats() } : { idleCost: idleNode.cost() });
  } else if (request === 'is leader') reply({ isLeader: libraryNode?.isLeader() === true });
  else if (request === 'pause causes') {
    if (libraryNode === undefined) failed(new Error('this process is not a library node'));
    else reply({ pauseCauses: libraryNode.pauseCauses() });
  } else if ('delayMs' in request) {
    if (libraryNode === undefined) return failed(new Error('this process is not a library node'));
    libraryNode.delayMs = request.delayMs;
    reply('ready');
  } else if ('task' in request) {
    if (sqliteNode === undefined) failed(new Error('this process is no node with SQLite'));
    else sqliteNode.do(request).then((done) => reply({ done }), failed);
  } else if ('run' in request) run(request.run).catch(failed);
  else begin(request).then(() => reply('ready'), failed);
});
// The benchmark has ended. The data of these processes is in a temporary directory.
process.on('disconnect', () => process.exit(0));
