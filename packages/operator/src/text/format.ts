import { legacyText } from '@synod/core/internal/text';
import type { OutageCause } from '@synod/core/text';

/** The text that the CLI prints for a refused TCP connection: the host is up, but no process listens on the port. */
export const NOTHING_LISTENS = 'nothing listens there';

/** The reason given when an address accepts connections but does not respond. */
export const HANGS = 'the process accepts connections, but does not respond: it is suspended or overloaded';

export const HUNG_PROCESS_ADVICE =
  'If it stays busy, a command may never finish: kill and restart the node. After hanging three times at the same command, the node quarantines it';

/** A few words for each cause of an outage, for tables. */
export const CAUSE_LABELS: Readonly<Record<OutageCause, string>> = {
  NOT_RUNNING: 'not running',
  THREAD_BLOCKED: 'thread blocked',
  NO_QUORUM: 'no quorum',
  NO_REPLICA: 'no replica',
  COMMAND_QUARANTINED: 'command quarantined',
  REPLICA_CHECKING: 'replica checking',
  REPLICA_REPAIRING: 'replica repairing',
  REPLICA_FAILED: 'replica failed',
  REPLICA_STALLED: 'replica stalled',
  DISKS_FULL: 'disk full',
  LOG_FULL: 'log full',
  WITNESS_FULL: 'witness full',
  PROPOSAL_STALLED: 'proposal stalled',
  MEMORY_FULL: 'memory full',
};

/** Formats a list: "a", "a and b", "a, b and c". A long list is cut to its first `maxNames` names, followed by the number of the rest. */
export const formatList = (names: readonly string[], maxNames = 5): string => {
  const shown = names.length > maxNames + 1 ? [...names.slice(0, maxNames), `${names.length - maxNames} more`] : names;
  return [shown.slice(0, -1).join(', '), ...shown.slice(-1)].filter(Boolean).join(' and ');
};

export const groupsText = (names: readonly string[]): string => `${names.length === 1 ? 'group' : 'groups'} ${formatList(names)}`;

/** Formats a size in decimal units, such as "1.5 GB". */
export const bytesText = (bytes: number): string => {
  const units = ['bytes', 'KB', 'MB', 'GB', 'TB'];
  const unit = Math.min(units.length - 1, Math.max(0, Math.floor(Math.log10(Math.max(1, bytes)) / 3)));
  const value = bytes / 1000 ** unit;
  return `${value < 10 && unit > 0 ? value.toFixed(1) : Math.round(value)} ${units[unit]}`;
};

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** Formats a duration in one unit, such as "12 ms" or "1.5 s". */
export const msText = (ms: number): string => {
  if (ms >= 2 * DAY_MS) return `${Math.round(ms / DAY_MS)} days`;
  if (ms >= 2 * HOUR_MS) return `${Math.round(ms / HOUR_MS)} hours`;
  if (ms >= 1000) return `${(ms / 1000).toFixed(1)} s`;
  return ms >= 10 ? `${Math.round(ms)} ms` : `${ms.toFixed(1)} ms`;
};

/** Formats a duration in at most two units: "59 min 50 s", "2 h", "3 days 4 h". */
export const spanText = (ms: number): string => {
  const seconds = Math.round(ms / 1000);
  const [days, hours, minutes] = [Math.floor(seconds / 86_400), Math.floor(seconds / 3600) % 24, Math.floor(seconds / 60) % 60];
  const units = [
    [days, days === 1 ? 'day' : 'days'],
    [hours, 'h'],
    [minutes, 'min'],
    [seconds % 60, 's'],
  ] as const;
  const first = units.findIndex(([count]) => count > 0);
  if (first < 0) return '0 s';
  return units
    .slice(first, first + 2)
    .filter(([count]) => count > 0)
    .map((unit) => unit.join(' '))
    .join(' ');
};

/** Formats a Unix time in ms for a file name, such as "2027-01-05T20-49-37Z". */
export const fileTimeText = (time: number): string => `${new Date(time).toISOString().slice(0, 19).replaceAll(':', '-')}Z`;

export const countText = (count: number): string => count.toLocaleString('en-US');

/** Formats a count with its noun, such as "1 message" or "1,200 messages". */
export const counted = (count: number, noun: string): string => `${countText(count)} ${noun}${count === 1 ? '' : 's'}`;

/** Adapts a node's message to the CLI: replaces API calls with the equivalent `synod` commands, and removes options that the CLI lacks. */
export const withCommands = (text: string): string =>
  legacyText
    .withMemberCommands(text, (change, nodes) => `"synod members ${change} ${nodes.join(' ')}"`)
    .replace(/("synod [^"]+"), or \1/, '$1')
    .replace(legacyText.RESYNC_ADVICE, 'run "synod clocks resync"')
    .replace(legacyText.DEADLINE_ADVICE, '');

/**
 * Capitalizes a string and ends it with exactly one period. A leading node name, recognized by being short or containing digits, keeps its
 * case.
 */
export const sentence = (text: string): string =>
  `${/^[a-z]{2,}\b(?!-)/.test(text) ? text.charAt(0).toUpperCase() : text.charAt(0)}${text.slice(1).replace(/\.$/, '')}.`;

/** Formats rows as a table, each column as wide as its widest cell, without trailing whitespace. */
export const table = (rows: readonly (readonly string[])[]): readonly string[] => {
  const widths = (rows[0] ?? []).map((_, i) => Math.max(...rows.map((row) => (row[i] ?? '').length)));
  return rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widths[i] ?? 0))
      .join('  ')
      .trimEnd(),
  );
};
