import type { TextTable } from '@synod/operator/internal/browser';
import { useRef, useState } from 'preact/hooks';
import { type ActorAccess, type Lookup, listDeadLetters, lookUpActor } from './actor-requests.js';
import { timeText } from './time-text.js';

const Table = ({ title, columns, rows }: TextTable) => (
  <table>
    <caption>{rows.length === 0 ? `${title}: none` : title}</caption>
    {columns !== undefined && rows.length > 0 && (
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column.toLowerCase()}
            </th>
          ))}
        </tr>
      </thead>
    )}
    <tbody>
      {rows.map((row, line) => (
        <tr key={line}>
          {row.map((cell, column) => (
            <td key={column}>{cell}</td>
          ))}
        </tr>
      ))}
    </tbody>
  </table>
);

/** Looks up a durable actor, or lists the dead letters. The token stays in its input field, and is sent only to the page's own node. */
export const ActorInspector = ({ group }: { readonly group: string }) => {
  const form = useRef<HTMLFormElement>(null);
  const newestRequest = useRef(0);
  const [lookup, setLookup] = useState<Lookup & { readonly receivedAt?: number }>();
  const field = (name: string): string => String(new FormData(form.current ?? undefined).get(name));
  const show = async (load: (access: ActorAccess) => Promise<Lookup>): Promise<void> => {
    const request = ++newestRequest.current;
    setLookup({ tables: [], warning: 'Loading…' });
    const result = await load({ group, token: field('token').trim() }).catch(({ message }: Error) => ({ tables: [], warning: message }));
    if (request === newestRequest.current) setLookup(result.tables.length === 0 ? result : { ...result, receivedAt: Date.now() });
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    void show((access) => lookUpActor(access, field('class').trim(), field('key')));
  };
  return (
    <details class="actor-inspector">
      <summary>Actors and dead letters</summary>
      <form ref={form} onSubmit={onSubmit}>
        <label>
          Token <input name="token" type="password" autocomplete="off" />
        </label>
        <label>
          Class <input name="class" required />
        </label>
        <label>
          Key <input name="key" />
        </label>
        <button type="submit">Look up</button>
        <button type="button" onClick={() => void show(listDeadLetters)}>
          List dead letters
        </button>
      </form>
      <div class="results" aria-live="polite">
        {lookup?.warning !== undefined && <p>{lookup.warning}</p>}
        {lookup?.receivedAt !== undefined && <p>As of {timeText(lookup.receivedAt)}:</p>}
        {lookup?.tables.map((table) => (
          <Table key={table.title} {...table} />
        ))}
      </div>
    </details>
  );
};
