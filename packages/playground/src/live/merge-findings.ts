import type { Finding } from '@synod/operator/internal/browser';

/** Diagnosed cluster problems that share one remedy, merged so that the dashboard shows the remedy only once. */
export interface MergedFinding extends Pick<Finding, 'weight' | 'advice'> {
  readonly texts: readonly string[];
}

/** Merges findings whose advice differs only in the node's name, because a phone screen is too small to repeat it for each node. */
export const withSameAdvice = (findings: readonly Finding[]): readonly MergedFinding[] => {
  const merged = new Map<string, MergedFinding>();
  for (const { weight, text, advice, nodes } of findings) {
    const genericAdvice = advice.replace(`replace ${nodes.join(' ')}"`, 'replace NODE"');
    // Group findings by severity and advice. A finding without advice is keyed by its own text, so that it stays separate.
    const key = JSON.stringify([weight, advice === '' ? text : genericAdvice]);
    const existing = merged.get(key);
    merged.set(
      key,
      existing === undefined ? { weight, advice, texts: [text] } : { weight, advice: genericAdvice, texts: [...existing.texts, text] },
    );
  }
  return [...merged.values()];
};
