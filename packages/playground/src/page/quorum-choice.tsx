import type { SynodError } from '@synod/core';
import { useState } from 'preact/hooks';
import type { Scenario } from '../history/scenario.js';
import { clusterOf } from '../history/scenario-topology.js';
import { describeRefusal, type QuorumRule, quorumKindsOf, quorumsOf } from '../history/selectable-quorums.js';

interface Props {
  readonly scene: Scenario;
  readonly choose: (quorums: QuorumRule) => void;
}

/** The selector of the quorum system. An unsafe choice is rejected with an explanation. */
export const QuorumChoice = ({ scene, choose }: Props) => {
  const kinds = quorumKindsOf(scene.protocol);
  const acceptors = clusterOf(scene).playing('acceptor');
  /**
   * The quorum settings that were last rejected, and why. They stay in the form, because reaching valid settings may take several edits.
   */
  const [refused, setRefused] = useState<{ readonly rule: QuorumRule; readonly scene: Scenario; readonly why: string }>();
  const isRefused = refused?.scene === scene;
  const rule = isRefused ? refused.rule : (scene.quorums ?? { kind: 'majority' });
  const kind = kinds.find((each) => each.kind === rule.kind);
  const change = (next: QuorumRule): void => {
    try {
      quorumsOf({ ...scene, quorums: next }, acceptors);
      choose(next);
    } catch (error) {
      setRefused({ rule: next, scene, why: describeRefusal(error as SynodError, acceptors.length) });
    }
  };
  return (
    <>
      <label>
        quorums
        <select
          value={rule.kind}
          onChange={({ currentTarget }) => {
            const next = kinds.find((each) => each.kind === currentTarget.value)?.first(acceptors.length);
            if (next !== undefined) change(next);
          }}
        >
          {kinds.map((each) => (
            <option key={each.kind} value={each.kind} disabled={each.first(acceptors.length) === undefined}>
              {each.title}
            </option>
          ))}
        </select>
      </label>
      {kind?.numbers.map(({ name, title }) => (
        <label key={name}>
          {title}
          <select value={rule[name]} onChange={({ currentTarget }) => change({ ...rule, [name]: Number(currentTarget.value) })}>
            {acceptors.map((_, i) => (
              <option key={i + 1} value={i + 1}>
                {i + 1}
              </option>
            ))}
          </select>
        </label>
      ))}
      {isRefused && (
        <p class="refused" role="alert">
          Not possible: {refused.why}. The simulation keeps its previous quorums.
        </p>
      )}
    </>
  );
};
