import type { ComponentChildren } from 'preact';
import { describeLink, type LinkState, linkKey } from '../page/link-state.js';
import { Term } from './term.js';

interface Props {
  /** The selected node, or the two ends of the selected link, separated by a comma. */
  readonly of: string;
  readonly links: ReadonlyMap<string, LinkState>;
  /** The description of a link direction that is not in `links`. */
  readonly otherwise: string;
  /** The content of the details panel if the selection is a node and not a link. */
  readonly children: ComponentChildren;
}

export const Details = ({ of, links, otherwise, children }: Props) => {
  const [one = '', other] = of.split(',');
  const directions = other === undefined ? [] : ([[one, other] as const, [other, one] as const] as const);
  return (
    <section class="details" aria-label={other === undefined ? `details of node ${one}` : `between ${one} and ${other}`}>
      <h2>{other === undefined ? `Node ${one}` : `Between ${one} and ${other}`}</h2>
      {other === undefined && children}
      <dl>
        {directions.map(([from, to]) => {
          const state = links.get(linkKey(from, to));
          return (
            <Term key={from} label={`${from} → ${to}`}>
              {state === undefined ? otherwise : [describeLink(state), state.why ?? []].flat().join(': ')}
            </Term>
          );
        })}
      </dl>
    </section>
  );
};
