import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorFrom, LOGGER, type Logger, type Node, ofEvent, type Service, SynodError } from '@synod/core';
import { SERVICE } from '@synod/core/internal';
import { TRANSPORT, type Transport } from '@synod/core/transport';
import { ContainerModule } from 'inversify';
import { catchError, defer, EMPTY, exhaustMap, filter, interval, type Subscription, tap } from 'rxjs';
import type { NodeSettings } from './node-settings.js';

// A developer's single node listens on another free port after each start. Its clients find that port in a file.

const POLL_INTERVAL_MS = 200;

/** The file lies beside the data directory, which belongs to the storage. */
export const addressFileOf = ({ directory }: Pick<NodeSettings, 'directory'>): string => `${directory}.address`;

const transportService = (create: (transport: Transport, node: Node, logger: Logger) => Service): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(SERVICE).toResolvedValue(
      (transport: Transport, logger: Logger) => (node: Node) => create(transport, node, logger),
      [TRANSPORT, LOGGER],
    );
  });

const addressIn = (file: string): string | undefined => {
  try {
    return readFileSync(file, 'utf8').trim() || undefined;
  } catch {
    return undefined;
  }
};

/** A part that keeps the node's address in `file` while the node runs. */
export const writeAddressFile = (file: string): ContainerModule =>
  transportService((transport, node, logger) => {
    let written: string | undefined;
    const write = (address: string): void => {
      try {
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(`${file}.tmp`, `${address}\n`);
        renameSync(`${file}.tmp`, file);
        written = address;
      } catch (error) {
        logger.warn(`cannot write its address (${errorFrom(error).message}), so clients need SYNOD_PEERS=${node.id}=${address}`);
      }
    };
    return {
      start: async () => node.events$.pipe(ofEvent('started')).subscribe(() => transport.reachedAt && write(transport.reachedAt)),
      // The file may belong to another process, which has prevented this one's start or has already succeeded it.
      stop: async () => written !== undefined && addressIn(file) === written && rmSync(file, { force: true }),
    };
  });

/** A part that makes a client's transport accept the path of `file` in place of the address in it, and follow changes of that address. */
export const followAddressFile = (file: string): ContainerModule =>
  transportService((transport) => {
    const [identify, reach] = [transport.identify?.bind(transport), transport.reach?.bind(transport)];
    let answered: string | undefined;
    const identifyLocal$ = defer(() => {
      const address = addressIn(file);
      if (address === undefined)
        throw new SynodError(
          'NOBODY_ANSWERS',
          `no node has written ${file}. Start the server of this project, or give both the same SYNOD_DATA, or set SYNOD_PEERS`,
        );
      return defer(() => identify?.(address) ?? EMPTY).pipe(
        tap((member) => {
          answered = address;
          reach?.(member, address);
        }),
      );
    });
    transport.identify = (at) => (at === file ? identifyLocal$ : (identify?.(at) ?? EMPTY));
    transport.reach = (member, at) => (at === file ? undefined : reach?.(member, at));
    const moves$ = interval(POLL_INTERVAL_MS).pipe(
      filter(() => answered !== undefined && addressIn(file) !== answered),
      exhaustMap(() => identifyLocal$.pipe(catchError(() => EMPTY))),
    );
    let polling: Subscription | undefined;
    return { start: async () => (polling = moves$.subscribe()), stop: async () => polling?.unsubscribe() };
  });
