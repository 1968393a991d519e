import { LOGGER, type MultiPaxosSettings, NODE_IDENTITY, RANDOM, SCHEDULER, StateMachinePart, WALL_CLOCK } from '@synod/core';
import { STATE_MACHINE, STATE_MACHINES } from '@synod/core/consensus';
import { STORAGE } from '@synod/core/storage';
import type { DatabaseDefinition, EncodedReply, NamedCall, Reply } from './call-types.js';
import { DirectoryStore } from './directory-store.js';
import { MemoryDatabaseStore } from './memory-store.js';
import { CallSamples } from './pending-migration-check.js';
import { SqliteMachine } from './state-machine.js';

/**
 * Creates the dependency injection module (part) that provides a node's SQLite state machine. `definitions` lists all versions of the
 * database.
 */
export const machinePart = (
  name: string,
  definitions: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
  { changedReplay }: MultiPaxosSettings,
): StateMachinePart<NamedCall, EncodedReply | Reply, NamedCall, unknown> =>
  new StateMachinePart(({ bind }) => {
    bind(STATE_MACHINE)
      .toDynamicValue((context) => {
        const directory = context.get(STORAGE, { optional: true })?.stateDirectory;
        const logger = context.get(LOGGER, { optional: true });
        const warn = (message: string): void => logger?.warn(`group ${name}: ${message}`);
        const store = directory === undefined ? new MemoryDatabaseStore() : new DirectoryStore(`${directory}/${name}`, warn);
        const node = context.get(NODE_IDENTITY, { optional: true })?.self;
        const scheduler = context.get(SCHEDULER, { optional: true });
        const clock = context.get(WALL_CLOCK, { optional: true });
        const random = context.get(RANDOM, { optional: true });
        // The node id, scheduler, clock and RNG are absent in a program that only reads a backup, since it runs no node.
        const services = node !== undefined && scheduler && clock && random ? { node, scheduler, clock, random } : undefined;
        const own = directory && `${directory}/${name}`;
        // Store sample calls, which test upgraded write functions at startup, only if the database has a directory. An encrypted database
        // has none, so the samples' plaintext arguments never reach the disk.
        const samples = own ? new CallSamples(`${own}/samples.msgpack`, changedReplay === 'accept' ? [] : definitions) : undefined;
        return new SqliteMachine(definitions, store, warn, services, samples) as never;
      })
      .inSingletonScope();
    // In-memory copies of the state machine, for inspection and trial runs.
    bind(STATE_MACHINES).toConstantValue({ create: () => new SqliteMachine(definitions, new MemoryDatabaseStore(), () => {}) as never });
  });
