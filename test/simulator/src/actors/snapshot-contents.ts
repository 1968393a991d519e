const withSortedKeys = (row: object): unknown => Object.entries(row).sort(([a], [b]) => (a < b ? -1 : 1));

/** Returns the rows in a snapshot of durable actors, in a form and order that do not depend on which of them were in a file. */
export const contentsOf = (snapshot: Iterable<Uint8Array>): string[] =>
  [...snapshot]
    .flatMap((chunk): unknown[] => {
      const [table, rows, ...rest] = JSON.parse(Buffer.from(chunk).toString().slice(1));
      if (table === 'histories')
        return (rows as [string, object, number, string[]][]).flatMap(([actor, range, from, entries]) =>
          entries.length === 0 ? [[actor, range]] : entries.map((entry, i) => [actor, range, from + i, entry]),
        );
      if (['timers', 'inboxes', 'deadLetters'].includes(table)) return (rows as object[]).map((row) => [table, withSortedKeys(row)]);
      return table === 'actors' ? rows : [[table, rows, rest]];
    })
    .map((row) => JSON.stringify(row))
    .sort();
