import type { At, StateMachine } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { contentsOf } from '@synod/core/simulation';
import { ContainerModule } from 'inversify';
import { interfere, KEYS, type Keys, touchedBy } from '../keys.js';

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
    onActivation(STATE_MACHINE, (context, machine) => checked(machine, context.get(KEYS)));
  });

interface ExecutedCommand {
  readonly command: unknown;
  readonly at: At;
  readonly classes: readonly number[];
  /** A snapshot of the state before the command. */
  readonly pieces: readonly Uint8Array[];
}

const checked = (machine: StateMachine, keys: Keys): StateMachine => {
  const [apply, query] = [machine.apply.bind(machine), machine.query.bind(machine)];
  const commands: ExecutedCommand[] = [];
  const queries: { readonly query: unknown; readonly classes: readonly number[] }[] = [];
  /** Executes the commands in the given order, starting from a saved state. Returns their results and the final state. */
  const outcome = ({ pieces }: ExecutedCommand, ...inOrder: readonly ExecutedCommand[]) => {
    machine.restore(pieces);
    const results = new Map(inOrder.map((done) => [done, answerOf(() => apply(done.command, done.at))]));
    return { results, state: contentsOf(machine) };
  };
  machine.apply = (command, at) => {
    const pieces = Array.from(machine.snapshot(), (piece) => piece.slice());
    const done = { command, at, classes: touchedBy('command', keys, command), pieces };
    for (const before of commands) {
      if (interfere(before.classes, done.classes)) continue;
      const [one, other] = [outcome(before, before, done), outcome(before, done, before)];
      const differs = [before, done].find((each) => one.results.get(each) !== other.results.get(each));
      if (differs !== undefined)
        throw wrong(
          before,
          done,
          `${textOf(differs.command)} answers ${short(String(one.results.get(differs)))}, or ${short(String(other.results.get(differs)))}`,
        );
      if (one.state !== other.state) throw wrong(before, done, `they leave ${short(one.state)}, or ${short(other.state)}`);
    }
    machine.restore(pieces);
    const asked = queries.filter(({ classes }) => !interfere(classes, done.classes));
    const answers = asked.map((each) => answerOf(() => query(each.query)));
    const result = apply(command, at);
    asked.forEach((each, i) => {
      const now = answerOf(() => query(each.query));
      if (now !== answers[i])
        throw new Error(
          `the keys say that the command ${textOf(command)} touches nothing which the query ${textOf(each.query)} reads, and it changes the answer from ${short(String(answers[i]))} to ${short(now)}: ${ADVICE}`,
        );
    });
    remember(commands, done, RECENT_CHECK_COUNTS.commands);
    return result;
  };
  machine.query = (asked) => {
    remember(queries, { query: asked, classes: touchedBy('query', keys, asked) }, RECENT_CHECK_COUNTS.queries);
    return query(asked);
  };
  return machine;
};

const ADVICE = 'nodes would come to differ. Let the keys of both have one in common';

const wrong = (one: ExecutedCommand, other: ExecutedCommand, what: string): Error =>
  new Error(
    `the keys say that ${textOf(one.command)} and ${textOf(other.command)} do not touch each other, and yet it matters which comes first: ${what}; ${ADVICE}`,
  );

const remember = <T>(list: T[], latest: T, most: number): void => {
  list.push(latest);
  if (list.length > most) list.shift();
};

const short = (text: string): string => (text.length > 200 ? `${text.slice(0, 200)}…` : text);

const textOf = (value: unknown): string => short(JSON.stringify(value) ?? String(value));

/**
 * Serializes a result, treating a thrown error as a result too. A query may throw, and so may a command that is re-executed on a different
 * state.
 */
const answerOf = (ask: () => unknown): string => {
  try {
    return JSON.stringify(ask()) ?? '';
  } catch (error) {
    return String(error);
  }
};
