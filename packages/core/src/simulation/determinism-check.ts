import { ContainerModule } from 'inversify';
import { ConfigurationError } from '../errors.js';
import { plainCopy } from '../replication/values/plain-copy.js';
import { oneLine } from '../text/sanitize-line.js';
import { STATE_MACHINE, STATE_MACHINES } from '../wiring/injection-tokens.js';
import { contentsOf, textOf } from './canonical-string.js';
import { isDrafting } from './is-drafting.js';
import { withShiftedClock } from './shift-global-date.js';

/**
 * Determinism check for tests, installed as a part of a group. Each command is executed a second time, with a shifted clock, on a copy of
 * the state restored from a snapshot. If the result or the resulting state differs, `apply` throws and the command is refused
 * (`COMMAND_THREW`). The first command that depends on a clock, randomness or data outside the state is therefore caught. The cost per
 * command is proportional to the size of the state. A drafted command runs on one replica, need not be deterministic, and is not checked.
 */
export const appliedTwice = (): ContainerModule =>
  new ContainerModule(({ onActivation }) => {
    onActivation(STATE_MACHINE, (context, machine) => {
      const machines = context.get(STATE_MACHINES, { optional: true });
      if (machines === undefined)
        throw new ConfigurationError(
          'MISSING_PART',
          'appliedTwice() needs a state machine created by state(…), stateMachine(…) or replicated(…)',
        );
      const copy = machines.create();
      const apply = machine.apply.bind(machine);
      const restart = (): void => copy.restore(Array.from(machine.snapshot(), (chunk) => chunk.slice()));
      machine.apply = (command, at) => {
        if (isDrafting(machine)) return apply(command, at);
        restart();
        const copyResult = withShiftedClock(() => copy.apply(copyOf(command), at));
        const result = apply(command, at);
        compare('answers', command, textOf(result), textOf(copyResult), REEXECUTION_PHRASE);
        compare('leaves', command, contentsOf(machine), contentsOf(copy), REEXECUTION_PHRASE);
        restart();
        compare('leaves', command, contentsOf(machine), contentsOf(copy), 'after a restart');
        return result;
      };
      return machine;
    });
  });

/** Max number of characters shown for a command or a difference in the error message. */
const MAX_SHOWN_CHARACTERS = 200;

const REEXECUTION_PHRASE = 'when it is executed again on a copy of the state';

const compare = (verb: string, command: unknown, one: string, two: string, where: string): void => {
  if (one === two) return;
  let at = 0;
  while (one[at] === two[at]) at++;
  const [mine, other] = [one, two].map((text) => oneLine(text.slice(Math.max(0, at - 20), at + MAX_SHOWN_CHARACTERS)));
  throw new Error(`the command ${oneLine(textOf(command).slice(0, MAX_SHOWN_CHARACTERS))} ${verb} ${mine}, and ${other} ${where}`);
};

/** The command of a custom codec may be an instance, whose data is copied. */
const copyOf = (command: unknown): unknown => {
  const { copy, lost } = plainCopy(command);
  return lost === undefined ? copy : plainCopy(command, { legacy: 'state' }).copy;
};
