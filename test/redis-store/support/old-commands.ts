import type { StoreCommand } from '../../../packages/redis-store/src/store/command-definition.js';
import { COMMAND_OF_OP } from '../../../packages/redis-store/src/store/commands.js';

/** The first log formats with versions 1, 2 and 3 of the rules that have all data types. */
export const [TYPES_FORMAT, RULES_2_FORMAT, RULES_3_FORMAT] = [7, 8, 10];

/** The distance between the opcodes of a command under consecutive versions of the rules. */
const VERSION_OFFSET = 256;

/** Returns the version of a command that a log of this format contains. */
export const commandForFormat = (command: StoreCommand, format: number): StoreCommand => {
  const rules = [TYPES_FORMAT, RULES_2_FORMAT, RULES_3_FORMAT].filter((first) => first <= format).length;
  return COMMAND_OF_OP[command.op - VERSION_OFFSET * Math.max(0, command.rules - rules)]!;
};
