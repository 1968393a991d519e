import { table } from '../text/format.js';
import type { Command } from './command-interface.js';
import { optionLines } from './options.js';

const EXIT_CODES_HELP = `Exit codes: 0 healthy or done, 1 a problem or a refusal, 2 a usage error, 3 no node responds.`;

export const helpOf = ({ usage, summary, help, options }: Command): string =>
  `synod ${usage}: ${summary}\n\n${help}\n\n${optionLines(options)}\n\n${EXIT_CODES_HELP}`;

export const generalHelp = (commands: readonly Command[]): string =>
  `Administers a Synod cluster through the ports of the nodes' operator() part.

${table(commands.map(({ usage, summary }) => [`  synod ${usage}`, summary])).join('\n')}

Options of all commands that query nodes:

${optionLines(['at', 'token', 'json'])}

With SYNOD_SECRET or SYNOD_SECRET_FILE, they connect over TLS, and need no token.

"synod --version" prints the version.

"synod help COMMAND" describes a command. ${EXIT_CODES_HELP}`;
