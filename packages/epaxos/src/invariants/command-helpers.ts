import { accessOf, type Command } from '../command.js';
import { interfere } from '../conflict-keys.js';

/** Returns true if the execution order of the two commands matters. */
export const interferes = (a: Command, b: Command): boolean =>
  a.type !== 'no-op' &&
  b.type !== 'no-op' &&
  (accessOf(a.type) === 'command' || accessOf(b.type) === 'command') &&
  interfere(a.classes, b.classes);

export const describeCommand = ({ type, incarnation, call }: Command): string =>
  type === 'no-op' ? 'a no-op' : `${type} ${call} of incarnation ${incarnation}`;
