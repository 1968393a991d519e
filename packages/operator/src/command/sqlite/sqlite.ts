import { nearest } from '@synod/core/internal/text';
import { table } from '../../text/format.js';
import { usageError } from '../../view/cli-error.js';
import type { Command } from '../command-interface.js';
import { sqliteExport } from './export.js';
import { sqliteImport } from './import.js';
import { sqliteShell } from './shell.js';

const SUBCOMMANDS = { import: sqliteImport, export: sqliteExport, shell: sqliteShell };

/** The `synod sqlite` command, which only groups its subcommands. */
export const sqlite: Command = {
  usage: 'sqlite import|export|shell',
  summary: 'copies an SQLite database in or out, or runs SQL on it',
  help: `${table(Object.values(SUBCOMMANDS).map(({ usage, summary }) => [`  synod ${usage}`, summary])).join('\n')}

Each has its own --help.`,
  options: ['help'],
  hiddenOptions: ['at', 'token', 'json', 'database', 'from'],
  words: Number.POSITIVE_INFINITY,
  subcommands: SUBCOMMANDS,
  run: async ({ words: [word] }) => {
    const suggestion = word === undefined ? undefined : nearest(word, Object.keys(SUBCOMMANDS));
    const hint = suggestion === undefined ? '' : `. Did you mean "synod sqlite ${suggestion}"?`;
    throw usageError(`"synod sqlite" needs import, export or shell as its next word${hint}`);
  },
};
