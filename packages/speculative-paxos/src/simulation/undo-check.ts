import type { StateMachine } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { ContainerModule } from 'inversify';

/**
 * A part that checks a state machine's `undo` in simulations and tests. Add it to `group` next to the protocol. After each rollback, it
 * compares the state byte by byte with the state before the command. If they differ, the node fails with an error that names the command.
 */
export const checkedUndo = (): ContainerModule =>
  new ContainerModule(({ onActivation }) => {
    onActivation(STATE_MACHINE, (_context, machine) => checked(machine));
  });

const checked = (machine: StateMachine): StateMachine => {
  const prepareUndo = machine.undo?.bind(machine);
  if (prepareUndo === undefined) throw new TypeError('checkedUndo() is for state machines that have "undo"');
  machine.undo = (command) => {
    const before = contentsOf(machine);
    const undo = prepareUndo(command);
    return () => {
      undo();
      if (contentsOf(machine) !== before) throw new Error(`"undo" does not restore the state from before ${JSON.stringify(command)}`);
    };
  };
  return machine;
};

const contentsOf = (machine: StateMachine): string => {
  const decoder = new TextDecoder('latin1');
  return Array.from(machine.snapshot(), (chunk) => decoder.decode(chunk)).join('');
};
