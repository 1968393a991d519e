import type { Finding } from '@synod/operator/internal/browser';
import { type MergedFinding, splitAdvice, withSameAdvice } from './merge-findings.js';

const FindingText = ({ weight, texts, advice }: MergedFinding) => (
  <p class={weight === 'note' ? 'note' : ''}>
    <b>
      {weight !== 'note' && '! '}
      {texts.join(' ')}
    </b>{' '}
    {advice}
  </p>
);

/** Shows the most severe finding with its first step. The rest is folded, so that it does not push the diagram off the screen. */
export const FindingItems = ({ findings }: { readonly findings: readonly Finding[] }) => {
  const [first, ...others] = withSameAdvice(findings);
  if (first === undefined) return null;
  const [firstStep, rest] = splitAdvice(first.advice);
  const folded = [
    rest !== '' && 'further advice',
    others.length > 0 && `${others.length} more ${others.length === 1 ? 'finding' : 'findings'}`,
  ];
  return (
    <li>
      <FindingText {...first} advice={firstStep} />
      {folded.some(Boolean) && (
        <details>
          <summary>{folded.filter(Boolean).join(', and ')}</summary>
          {rest !== '' && <p>{rest}</p>}
          {others.map((finding) => (
            <FindingText key={finding.texts[0]} {...finding} />
          ))}
        </details>
      )}
    </li>
  );
};
