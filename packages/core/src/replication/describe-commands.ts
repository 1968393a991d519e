import { oneLine } from '../text/sanitize-line.js';
import { describeValue, shortened } from './describe-value.js';
import type { ExecutorParts } from './executor.js';

/** Max length in characters of a command's description in messages. */
export const MAX_DESCRIPTION_CHARACTERS = 300;

/** Returns a truncated, human-readable description of one decoded command. */
export const describeCommand = (
  { codecs }: Pick<ExecutorParts, 'codecs'>,
  command: unknown,
  maxCharacters = MAX_DESCRIPTION_CHARACTERS,
): string => {
  try {
    const text = codecs.command.describe?.(command);
    if (text !== undefined) return shortened(oneLine(text), maxCharacters);
  } catch {
    // A faulty `describe` must not replace the error that is being reported.
  }
  return describeValue(command, maxCharacters);
};

/** Returns a truncated, human-readable description of a batch, or of one command in it. */
export const describeBatch = (parts: Pick<ExecutorParts, 'codecs' | 'batches'>, payload: Uint8Array, command?: number): string => {
  try {
    const commands = parts.batches.commands.decodeAll(payload);
    const one = commands.length === 1 ? 0 : command;
    if (one !== undefined) return describeCommand(parts, commands[one]);
    if (parts.codecs.command.describe === undefined) return describeValue(commands, MAX_DESCRIPTION_CHARACTERS);
    return shortened(`[${commands.map((each) => describeCommand(parts, each)).join(', ')}]`, MAX_DESCRIPTION_CHARACTERS);
  } catch {
    return `${payload.length} bytes`;
  }
};
