import type { Client } from './client-requests.js';
import { CARD } from './geometry.js';
import { truncate } from './truncate.js';
import { painted, type ValueColors } from './value-colors.js';

const HEIGHT = 24;
const MAX_BUBBLE_CHARACTERS = 24;

/** A client figure at the bottom of a card, with a speech bubble for its request or the reply that it got. */
export const ClientFigure = ({
  client: { wants, hears = '' },
  values,
}: {
  readonly client: Client;
  readonly values: ValueColors | undefined;
}) => {
  const words = wants === undefined ? hears : `“${wants}, please”`;
  return (
    <g
      class={wants === undefined ? 'client told' : 'client'}
      style={painted(values?.colorOfMentionedValue(words))}
      transform={`translate(0 ${CARD.height - HEIGHT - 4})`}
    >
      <title>{wants === undefined ? `the client received: ${hears}` : `a client proposes ${wants}`}</title>
      <rect x={26} width={CARD.width - 32} height={HEIGHT} rx={8} />
      <circle cx={15} cy={7} r={4.5} />
      <path d="M7 22C7 10 23 10 23 22Z" />
      <text x={33} y={17}>
        {truncate(words, MAX_BUBBLE_CHARACTERS)}
      </text>
    </g>
  );
};
