import { oneLine } from '@synod/core/internal/text';
import type { AdminResult, JsonSqlValue } from '@synod/sqlite/internal';

/**
 * Max width in characters to which a table column is padded. A longer value is printed in full, but does not widen the column for the other
 * rows.
 */
const MAX_PADDED_CHARS = 60;

const cellOf = (value: JsonSqlValue): string => {
  if (value === null) return 'NULL';
  if (typeof value !== 'object') return oneLine(String(value));
  return oneLine('integer' in value ? value.integer : `x'${value.blob}'`);
};

/** Formats a result as a table with a header, and escapes control characters. A statement that returns no columns has no lines. */
export const resultLines = ({ columns, rows }: AdminResult): readonly string[] => {
  if (columns.length === 0) return [];
  const cells = [columns, ...rows].map((row) => row.map(cellOf));
  const widths = columns.map((_, i) => cells.reduce((width, row) => Math.max(width, Math.min(row[i]?.length ?? 0, MAX_PADDED_CHARS)), 0));
  return cells.map((row) => row.map((cell, i) => (i === row.length - 1 ? cell : cell.padEnd(widths[i] ?? 0))).join('  '));
};
