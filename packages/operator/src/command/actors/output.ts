import { once } from 'node:events';
import { oneLine } from '@synod/core/internal/text';
import { STALE_REPLICA_WARNING, type TextTable } from '../../text/actor-tables.js';
import { formatList, table } from '../../text/format.js';
import type { Invocation } from '../command-interface.js';

/** Formats one line of JSON. It also escapes the control characters that JSON allows, which does not change the value. */
export const jsonLine = (value: unknown): string => oneLine(JSON.stringify(value));

/** Prints a part of a long output, no faster than standard output is read. */
export const printLines = async ({ print }: Invocation, lines: readonly string[]): Promise<void> => {
  if (lines.length > 0) print(lines.join('\n'));
  if (process.stdout.writableNeedDrain) await once(process.stdout, 'drain');
};

const linesOf = ({ title, columns, rows }: TextTable): readonly string[] =>
  rows.length === 0 ? [`${title}: none`] : [title, ...table(columns === undefined ? rows : [columns, ...rows]).map((line) => `  ${line}`)];

export const tablesText = (tables: readonly TextTable[]): string => tables.map((each) => linesOf(each).join('\n')).join('\n\n');

/** Returns the reasons why a report may be incomplete. */
export const caveatsOf = ({ isStale }: { readonly isStale: boolean }, unqueriedNodes: readonly string[] = []): readonly string[] => [
  ...(isStale ? [STALE_REPLICA_WARNING] : []),
  ...(unqueriedNodes.length > 0 ? [`The turns that run on ${formatList(unqueriedNodes)} are not shown: pass all ports in --at.`] : []),
];
