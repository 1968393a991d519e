import { ConfigurationError, type StateMachine } from '@synod/core';
import { CommandExecutor, codecsOf, type RecoveredGroupData, type Salvage, type Salvaged } from '@synod/core/consensus';
import { inferGroupSize, recoverState } from './acceptor/acceptor-log.js';
import { CommandGraph, type Execute } from './learner/command-graph.js';
import { headOf, restore } from './learner/snapshot.js';

/**
 * Reconstructs the state from one node's stored EPaxos data, for inspection only: its snapshot, plus the commands that it knew to be
 * decided. The result cannot bootstrap a new cluster, because nodes that start empty would reuse the old nodes' instance numbers.
 */
export class StateSalvage implements Salvage {
  #salvaged: Salvaged | undefined;

  constructor(private readonly machine: StateMachine) {}

  add({ node, roles }: RecoveredGroupData): void {
    if (this.#salvaged !== undefined)
      throw new ConfigurationError('NO_SALVAGE', `the data of node ${node} cannot be merged with other copies. Read one copy at a time`);
    const acceptor = roles.get('acceptor') ?? { records: [] };
    const snapshot = [...(roles.get('learner')?.checkpoint ?? [])];
    const [head] = snapshot;
    const members = head === undefined ? inferGroupSize(acceptor) : headOf(head).executed.length;
    const graph = new CommandGraph(members);
    const { table } = recoverState(acceptor, members);
    const executor = new CommandExecutor(this.machine, codecsOf(this.machine), 'instance');
    if (head !== undefined) restore(graph, executor, snapshot);
    const execute: Execute = (index, { type, payloads, time }) => {
      if (type === 'upgrade') executor.upgrade(payloads);
      if (type === 'command') for (const payload of payloads) executor.apply(payload, { index, time });
    };
    let lastTime = 0;
    for (const [instance, { command, dependencies }] of table.decidedBeyond(table.compacted)) {
      lastTime = Math.max(lastTime, command.time);
      graph.addDecision(instance, { command, dependencies }, execute);
    }
    this.#salvaged = {
      next: graph.count,
      time: lastTime,
      unproven: 0,
      missing: 0,
      leftOut: [...table.undecided(Number.POSITIVE_INFINITY)].length + graph.waiting,
      isQuorum: false,
      query: (query) => this.machine.query(query),
      beginnings: () => new Map(),
    };
  }

  finish(): Salvaged {
    return this.#salvaged as Salvaged;
  }
}
