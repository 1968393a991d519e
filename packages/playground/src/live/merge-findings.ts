import type { Finding } from '@synod/operator/internal/browser';

/** Diagnosed cluster problems that share one remedy, merged so that the dashboard shows the remedy only once. */
export interface MergedFinding extends Pick<Finding, 'weight' | 'advice'> {
  readonly texts: readonly string[];
}

const genericAdvice = ({ advice, nodes }: Finding): string => advice.replace(`replace ${nodes.join(' ')}"`, 'replace NODE"');

/** Merges findings whose advice differs only in the node's name, because a phone screen is too small to repeat it for each node. */
export const withSameAdvice = (findings: readonly Finding[]): readonly MergedFinding[] => {
  // A finding without advice is keyed by its own text, so that it stays separate.
  const merged = Map.groupBy(findings, (each) => JSON.stringify([each.weight, genericAdvice(each) || each.text]));
  return [...merged.values()].map((same) => {
    const first = same[0] as Finding;
    return { weight: first.weight, advice: same.length === 1 ? first.advice : genericAdvice(first), texts: same.map(({ text }) => text) };
  });
};

/** Splits advice into its first sentence, which is the first step to take, and the rest. */
export const splitAdvice = (advice: string): readonly [firstStep: string, rest: string] => {
  const [first] = new Intl.Segmenter('en', { granularity: 'sentence' }).segment(advice);
  const length = first?.segment.length ?? 0;
  return [advice.slice(0, length).trim(), advice.slice(length)];
};
