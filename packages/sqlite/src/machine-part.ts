import { LOGGER, type MultiPaxosSettings, NODE_IDENTITY, RANDOM, SCHEDULER, StateMachinePart, WALL_CLOCK } from '@synod/core';
import { STATE_MACHINE, STATE_MACHINES } from '@synod/core/consensus';
import { STORAGE } from '@synod/core/storage';
import type { DatabaseDefinition, EncodedReply, NamedCall, Reply } from './calls.js';
import { ChangedWriteDetector } from './changed-write-detector.js';
import { DirectoryStore } from './directory-store.js';
import { SqliteMachine } from './machine.js';
import { MemoryDatabaseStore } from './memory-store.js';

/** Creates the part that provides a node's SQLite state machine. `rules` lists all versions. */
export const machinePart = (
  name: string,
  rules: readonly [DatabaseDefinition, ...DatabaseDefinition[]],
  { changedReplay }: MultiPaxosSettings,
): StateMachinePart<NamedCall, EncodedReply | Reply, NamedCall, unknown> =>
  new StateMachinePart(({ bind }) => {
    bind(STATE_MACHINE)
      .toDynamicValue((context) => {
        const directory = context.get(STORAGE, { optional: true })?.stateDirectory;
        const logger = context.get(LOGGER, { optional: true });
        const tell = (message: string): void => logger?.warn(`group ${name}: ${message}`);
        const place = directory === undefined ? new MemoryDatabaseStore() : new DirectoryStore(`${directory}/${name}`, tell);
        const node = context.get(NODE_IDENTITY, { optional: true })?.self;
        const scheduler = context.get(SCHEDULER, { optional: true });
        const clock = context.get(WALL_CLOCK, { optional: true });
        const random = context.get(RANDOM, { optional: true });
        // Programs that only read a backup run without a node.
        const services = node !== undefined && scheduler && clock && random ? { node, scheduler, clock, random } : undefined;
        const changed =
          directory === undefined
            ? undefined
            : new ChangedWriteDetector(`${directory}/${name}/writes.json`, rules, changedReplay === 'accept');
        return new SqliteMachine(rules, place, tell, services, changed) as never;
      })
      .inSingletonScope();
    // In-memory copies of the state machine, for inspection and trial runs.
    bind(STATE_MACHINES).toConstantValue({ create: () => new SqliteMachine(rules, new MemoryDatabaseStore(), () => {}) as never });
  });
