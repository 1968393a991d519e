import type { Finding } from './finding.js';

/** A quoted command that contacts nodes. `transfer` without `--to` is left out, because its addresses choose the nodes to drain. */
const COMMAND_PATTERN = /"synod (?:actors|clocks|members|repair|skip|status|transfer --to|why)\b[^"]*(?=")/g;

/** Adds `--at` to the commands that a finding quotes, so that they reach the same nodes as the diagnosis did. */
export const withAddresses = (finding: Finding, addresses: readonly string[]): Finding => {
  const complete = (text: string): string =>
    text.replace(COMMAND_PATTERN, (command) => (command.includes(' --at ') ? command : `${command} --at ${addresses.join()}`));
  return { ...finding, text: complete(finding.text), advice: complete(finding.advice) };
};
