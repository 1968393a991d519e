import type { Finding } from '../../../operator/src/command/diagnosis/finding.js';

/** Findings that share the same advice. */
export interface Advised extends Pick<Finding, 'weight' | 'advice'> {
  readonly texts: readonly string[];
}

/** Merges findings whose advice differs only in the node's name, because a phone screen is too small to repeat it for each node. */
export const withSameAdvice = (findings: readonly Finding[]): readonly Advised[] => {
  const known = new Map<string, Advised>();
  for (const { weight, text, advice, nodes } of findings) {
    const ofAny = advice.replace(`replace ${nodes.join(' ')}"`, 'replace NODE"');
    // Findings without advice are not merged.
    const key = JSON.stringify([weight, advice === '' ? text : ofAny]);
    const same = known.get(key);
    known.set(key, same === undefined ? { weight, advice, texts: [text] } : { weight, advice: ofAny, texts: [...same.texts, text] });
  }
  return [...known.values()];
};
