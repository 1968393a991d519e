import type { ComponentChildren } from 'preact';
import type { Title } from '../history/protocol-adapters.js';
import { MAX_NODES, MIN_NODES, type Scenario } from '../history/scenario.js';
import { MIN_NODES_WITH_SEPARATE_ROLES } from '../history/scenario-topology.js';
import { LESSONS, type Lesson } from '../lessons/index.js';
import { challengeIn, linkToChallenge } from '../rule-challenges/challenge-scenario.js';
import { REMOVABLE_RULES } from '../rule-challenges/rules.js';
import { QuorumChoice } from './quorum-choice.js';
import { home } from './share.js';

interface Props {
  /** The current lesson; undefined in a free-form simulation run. */
  readonly lesson: Lesson | undefined;
  readonly scene: Scenario;
  readonly protocols: readonly Title[];
  readonly learn: (lesson: Lesson) => void;
  /** Restarts the simulation with another scenario. */
  readonly begin: (scene: Scenario) => void;
  /** Opens the "break Paxos" challenge with the named Paxos rule removed, or with all rules in effect. */
  readonly enter: (without: string | undefined) => void;
  readonly copyLink: () => void;
  readonly children: ComponentChildren;
}

const sizes = Array.from({ length: MAX_NODES - MIN_NODES + 1 }, (_, i) => MIN_NODES + i);

export const Header = ({ lesson, scene, protocols, learn, begin, enter, copyLink, children }: Props) => {
  const change = (changes: Partial<Scenario>): void => begin({ ...scene, without: undefined, byHand: undefined, ...changes, acts: [] });
  const resize = (nodes: number, roles: Scenario['roles']): void =>
    change({ nodes, quorums: undefined, roles: nodes < MIN_NODES_WITH_SEPARATE_ROLES ? undefined : roles });
  const isFixed = (protocol: string): boolean => protocols.find(({ name }) => name === protocol)?.fixedQuorums !== undefined;
  const switchTo = (protocol: string): void => change({ protocol, quorums: undefined, ...(isFixed(protocol) && { roles: undefined }) });
  return (
    <header>
      <h1>
        <a href={home()}>Synod playground</a>
      </h1>
      <label class="topic">
        lesson
        <select
          value={lesson?.id ?? (scene.byHand ? linkToChallenge(scene.without) : '')}
          onChange={({ currentTarget: { value } }) => {
            const next = LESSONS.find(({ id }) => id === value);
            if (next !== undefined) learn(next);
            else enter(challengeIn(value)?.without);
          }}
        >
          {lesson === undefined && !scene.byHand && <option value="">custom simulation</option>}
          <optgroup label="lessons">
            {LESSONS.map(({ id, title }, i) => (
              <option key={id} value={id}>
                {i + 1}. {title}
              </option>
            ))}
          </optgroup>
          <optgroup label="break Paxos: switch off a rule">
            {REMOVABLE_RULES.map(({ name, title }) => (
              <option key={name} value={linkToChallenge(name)}>
                {title}
              </option>
            ))}
            <option value={linkToChallenge(undefined)}>all rules enabled</option>
          </optgroup>
        </select>
      </label>
      {!scene.byHand && (
        <button type="button" onClick={() => enter(REMOVABLE_RULES[0]?.name)}>
          break Paxos
        </button>
      )}
      <details
        onToggle={({ currentTarget: menu }) => {
          // Move the focus into the menu if it was opened by keyboard.
          if (menu.open && document.activeElement?.matches('summary:focus-visible')) menu.querySelector('button')?.focus();
        }}
        onKeyDown={({ key, currentTarget }) => {
          if (key !== 'Escape') return;
          currentTarget.open = false;
          currentTarget.querySelector('summary')?.focus();
        }}
      >
        <summary>more</summary>
        <div class="choices">
          <button type="button" onClick={copyLink}>
            copy link
          </button>
          {children}
        </div>
        <h2>Custom simulation</h2>
        <div class="choices">
          <label>
            protocol
            <select value={scene.protocol} onChange={({ currentTarget }) => switchTo(currentTarget.value)}>
              {protocols.map(({ name, title }) => (
                <option key={name} value={name}>
                  {title}
                </option>
              ))}
            </select>
          </label>
          <label>
            nodes
            <select value={scene.nodes} onChange={({ currentTarget }) => resize(Number(currentTarget.value), scene.roles)}>
              {sizes.map((size) => (
                <option key={size} value={size}>
                  {size}
                </option>
              ))}
            </select>
          </label>
          {!isFixed(scene.protocol) && (
            <>
              <label>
                roles
                <select
                  value={scene.roles ?? 'together'}
                  onChange={({ currentTarget }) =>
                    currentTarget.value === 'apart'
                      ? resize(Math.max(MIN_NODES_WITH_SEPARATE_ROLES, scene.nodes), 'apart')
                      : resize(scene.nodes, undefined)
                  }
                >
                  <option value="together">all on every node</option>
                  <option value="apart">on separate nodes</option>
                </select>
              </label>
              <QuorumChoice scene={scene} choose={(quorums) => change({ quorums })} />
            </>
          )}
          <button type="button" onClick={() => change({ seed: scene.seed + 1 })}>
            new random seed
          </button>
        </div>
      </details>
    </header>
  );
};
