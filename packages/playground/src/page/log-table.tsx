import type { CellView } from '../history/cell-view.js';
import type { NodeView } from '../history/node-view-builder.js';
import { ballotLabel, dissentOf, signOf } from './cell-row.js';
import type { IsChosen } from './chosen-value-tracker.js';
import { isRestored, visibleSlots } from './log-slots.js';
import { painted, type ValueColors } from './value-colors.js';

interface Props {
  readonly nodes: readonly NodeView[];
  readonly isChosen: IsChosen;
  readonly values: ValueColors;
}

/** The end of the replicated log, with a row per node and a column per slot. Renders nothing if the protocol has no log. */
export const LogTable = ({ nodes, isChosen, values }: Props) => {
  const slots = visibleSlots(nodes);
  if (slots.length === 0) return null;
  return (
    <section class="log">
      <table>
        <caption>The log on each node</caption>
        <thead>
          <tr>
            <th scope="col">slot</th>
            {slots.map((slot) => (
              <th key={slot} scope="col">
                {slot}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {nodes.map(({ node, state, leading, ...log }) => (
            <tr key={node} class={state === 'down' ? 'log-down' : ''}>
              <th scope="row">
                {node} <small>{state === 'down' ? 'down' : leading === 'leads' && 'leader'}</small>
              </th>
              {slots.map((slot) =>
                isRestored(log, slot) ? (
                  <td key={slot} class="log-restored" title="restored from a snapshot">
                    ◆ <small>snapshot</small>
                  </td>
                ) : (
                  <Entry key={slot} cell={log.cells.findLast(({ at }) => at === slot)} isChosen={isChosen} values={values} />
                ),
              )}
            </tr>
          ))}
        </tbody>
      </table>
      <p>
        Filled entries are chosen, and dashed ones are only votes. Grey entries are Synod’s own housekeeping.
        {nodes.some((log) => slots.some((slot) => isRestored(log, slot))) &&
          ' Slots marked “snapshot” were restored from a snapshot of the state.'}
      </p>
    </section>
  );
};

const Entry = ({ cell, isChosen, values }: Omit<Props, 'nodes'> & { readonly cell: CellView | undefined }) => {
  const text = cell?.chosen ?? cell?.vote?.text;
  if (cell === undefined || text === undefined) return <td />;
  return (
    <td class={isChosen(cell) ? 'log-chosen' : 'log-voted'} style={painted(values.colorOf(text))} title={text}>
      {text}{' '}
      <small>
        {signOf(cell)} {cell.note ?? (cell.vote && !dissentOf(cell) && ballotLabel(cell.vote))}
      </small>
    </td>
  );
};
