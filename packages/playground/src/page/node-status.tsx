import type { StatusLine } from '../history/node-view-builder.js';

/** The status of a live node, as lines on its card. */
export const Facts = ({ facts }: { readonly facts: readonly StatusLine[] }) => (
  <>
    {facts.map(({ text, isWrong }, i) => (
      <text key={i} class={isWrong ? 'fact fault' : 'fact'} x={14} y={48 + i * 19}>
        {text}
      </text>
    ))}
  </>
);
