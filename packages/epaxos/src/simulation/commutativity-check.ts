import type { LogPosition, StateMachine } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { contentsOf } from '@synod/core/internal/simulation';
import { ContainerModule } from 'inversify';
import { interfere, KEYS, type Keys, touchedBy } from '../conflict-keys.js';

/**
 * Number of recent commands and queries that each new command is checked against. Each pair of commands costs four executions on a copied
 * state.
 */
const RECENT_CHECK_COUNTS = { commands: 4, queries: 16 };

/**
 * A part that checks a state machine's key functions in simulations and tests. Add it to `group` next to the protocol.
 *
 * It executes each command in both orders with recent commands that do not interfere according to the keys, and restores the state
 * afterwards. If the order matters, the node fails with an error that names both commands. It also fails if a command changes the answer to
 * a query that it should not affect.
 */
export const checkedKeys = (): ContainerModule =>
  new ContainerModule(({ onActivation }) => {
    onActivation(STATE_MACHINE, (context, machine) => withKeyChecks(machine, context.get(KEYS)));
  });

interface ExecutedCommand {
  readonly command: unknown;
  readonly at: LogPosition;
  readonly classes: readonly number[];
  /** A snapshot of the state before the command. */
  readonly pieces: readonly Uint8Array[];
}

const withKeyChecks = (machine: StateMachine, keys: Keys): StateMachine => {
  const [apply, query] = [machine.apply.bind(machine), machine.query.bind(machine)];
  const commands: ExecutedCommand[] = [];
  const queries: { readonly query: unknown; readonly classes: readonly number[] }[] = [];
  /** Executes the commands in the given order, starting from a saved state. Returns their results and the final state. */
  const replay = ({ pieces: snapshot }: ExecutedCommand, ...inOrder: readonly ExecutedCommand[]) => {
    machine.restore(snapshot);
    const results = new Map(inOrder.map((executed) => [executed, serializeResult(() => apply(executed.command, executed.at))]));
    return { results, state: contentsOf(machine) };
  };
  machine.apply = (command, at) => {
    const snapshot = Array.from(machine.snapshot(), (chunk) => chunk.slice());
    const executed = { command, at, classes: touchedBy('command', keys, command), pieces: snapshot };
    for (const before of commands) {
      if (interfere(before.classes, executed.classes)) continue;
      const [one, other] = [replay(before, before, executed), replay(before, executed, before)];
      const diverging = [before, executed].find((each) => one.results.get(each) !== other.results.get(each));
      if (diverging !== undefined)
        throw orderMattersError(
          before,
          executed,
          `${formatValue(diverging.command)} answers ${truncate(String(one.results.get(diverging)))}, or ${truncate(String(other.results.get(diverging)))}`,
        );
      if (one.state !== other.state)
        throw orderMattersError(before, executed, `they leave ${truncate(one.state)}, or ${truncate(other.state)}`);
    }
    machine.restore(snapshot);
    const asked = queries.filter(({ classes }) => !interfere(classes, executed.classes));
    const answers = asked.map((each) => serializeResult(() => query(each.query)));
    const result = apply(command, at);
    asked.forEach((each, i) => {
      const now = serializeResult(() => query(each.query));
      if (now !== answers[i])
        throw new Error(
          `according to the keys, the command ${formatValue(command)} writes nothing that the query ${formatValue(each.query)} reads, but it changes the answer from ${truncate(String(answers[i]))} to ${truncate(now)}: ${ADVICE}`,
        );
    });
    remember(commands, executed, RECENT_CHECK_COUNTS.commands);
    return result;
  };
  machine.query = (asked) => {
    remember(queries, { query: asked, classes: touchedBy('query', keys, asked) }, RECENT_CHECK_COUNTS.queries);
    return query(asked);
  };
  return machine;
};

const ADVICE = 'replicas would diverge. Give both a key in common';

const orderMattersError = (one: ExecutedCommand, other: ExecutedCommand, difference: string): Error =>
  new Error(
    `according to the keys, ${formatValue(one.command)} and ${formatValue(other.command)} do not interfere, but their order matters: ${difference}; ${ADVICE}`,
  );

const remember = <T>(list: T[], latest: T, limit: number): void => {
  list.push(latest);
  if (list.length > limit) list.shift();
};

const truncate = (text: string): string => (text.length > 200 ? `${text.slice(0, 200)}…` : text);

const formatValue = (value: unknown): string => truncate(JSON.stringify(value) ?? String(value));

/**
 * Serializes a result, treating a thrown error as a result too. A query may throw, and so may a command that is re-executed on a different
 * state.
 */
const serializeResult = (run: () => unknown): string => {
  try {
    return JSON.stringify(run()) ?? '';
  } catch (error) {
    return String(error);
  }
};
