import { oneLine } from '../text/sanitize-line.js';
import { showsData } from '../text/shows-data.js';
import { describeValue, shortened } from './describe-value.js';
import type { ExecutorParts } from './executor.js';

/** Max length in characters of a command's description in messages. */
export const MAX_DESCRIPTION_CHARACTERS = 300;
/** Max number of commands of a batch that are described. More would not fit into a description. */
const MAX_DESCRIBED_COMMANDS = 40;

type Describer = Pick<ExecutorParts, 'machine' | 'codecs'>;

/** Returns undefined if `read` throws: a faulty codec or state machine must not replace the error that is being reported. */
const attempt = <Value>(read: () => Value): Value | undefined => {
  try {
    return read();
  } catch {
    return undefined;
  }
};

/**
 * Describes one decoded command by its name and size, such as `signUp, 45 bytes`. Its contents are user data, so they appear only with
 * `SYNOD_SHOW_DATA`.
 */
export const describeCommand = ({ machine, codecs }: Describer, command: unknown, maxCharacters = MAX_DESCRIPTION_CHARACTERS): string => {
  if (showsData())
    return attempt(() => shortened(oneLine(codecs.command.describe!(command)), maxCharacters)) ?? describeValue(command, maxCharacters);
  const name = attempt(() => shortened(oneLine(machine.commandName?.(command) ?? ''), maxCharacters));
  const size = attempt(() => codecs.command.encode(command).length);
  return [name, size && `${size} ${size === 1 ? 'byte' : 'bytes'}`].filter(Boolean).join(', ') || 'a command';
};

/** Describes decoded commands in one truncated line. */
export const describeCommands = (parts: Describer, commands: readonly unknown[]): string =>
  shortened(
    commands
      .slice(0, MAX_DESCRIBED_COMMANDS)
      .map((command) => describeCommand(parts, command))
      .join('; '),
    MAX_DESCRIPTION_CHARACTERS,
  );

/** Describes a batch, or one command in it. */
export const describeBatch = (parts: Describer & Pick<ExecutorParts, 'batches'>, payload: Uint8Array, command?: number): string => {
  const commands = attempt(() => parts.batches.commands.decodeAll(payload));
  if (commands === undefined) return `${payload.length} bytes`;
  return describeCommands(parts, command === undefined ? commands : commands.slice(command, command + 1));
};
