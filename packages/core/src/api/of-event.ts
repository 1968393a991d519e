import { filter, type OperatorFunction } from 'rxjs';
import { ConfigurationError } from '../errors.js';
import { type BuiltInEvent, type BuiltInEventName, EVENT_POLICIES } from '../status/events.js';

/**
 * An RxJS operator for `node.events$` that selects the built-in events with the given names, and types their fields. Throws
 * `ConfigurationError` (`BAD_OPTION`) if a name is unknown, or none is given.
 */
export const ofEvent = <Name extends BuiltInEventName>(
  ...names: [Name, ...Name[]]
): OperatorFunction<{ readonly event: string }, BuiltInEvent<Name>> => {
  if (names.length === 0 || !names.every(isEventName))
    throw new ConfigurationError(
      'BAD_OPTION',
      `ofEvent takes names of built-in events as separate arguments, but got ${JSON.stringify(names)}. Check the spelling, or select a custom event with filter()`,
    );
  return filter((each): each is BuiltInEvent<Name> => names.includes(each.event as Name));
};

const isEventName = (name: unknown): boolean => typeof name === 'string' && Object.hasOwn(EVENT_POLICIES, name) && !name.includes(':');
