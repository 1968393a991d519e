import { accessOf, type Command } from '../command.js';
import { interfere } from '../keys.js';

/** Whether the order of the two matters. */
export const interferes = (a: Command, b: Command): boolean =>
  a.type !== 'no-op' &&
  b.type !== 'no-op' &&
  (accessOf(a.type) === 'command' || accessOf(b.type) === 'command') &&
  interfere(a.classes, b.classes);

/** For people. */
export const describeCommand = ({ type, life, call }: Command): string =>
  type === 'no-op' ? 'a no-op' : `${type} ${call} of life ${life}`;
