import type { Command } from './command.js';
import { optionLines } from './options.js';

const EXIT_CODES_HELP = `It ends with 0 if all is well or done, 1 if something is wrong or refused, 2 if it was called wrongly, and 3 if nobody answers.`;

export const helpOf = ({ usage, summary, help, options }: Command): string =>
  `synod ${usage}: ${summary}\n\n${help}\n\n${optionLines(options)}\n\n${EXIT_CODES_HELP}`;

export const generalHelp = (commands: readonly Command[]): string => {
  const width = Math.max(...commands.map(({ usage }) => usage.length));
  const lines = commands.map(({ usage, summary }) => `  synod ${usage.padEnd(width)}  ${summary}`);
  return `For operators of Synod: asks nodes at the ports of their part operator().

${lines.join('\n')}

All that ask nodes take these:

${optionLines(['at', 'token', 'json'])}

And "synod" alone takes --version.

"synod help COMMAND" tells more of one. ${EXIT_CODES_HELP}`;
};
