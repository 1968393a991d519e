import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import type { SearchResult } from '../rule-challenges/counterexample-search.js';
import { REMOVABLE_RULES } from '../rule-challenges/rules.js';
import type { Choice } from './chosen-value-tracker.js';
import { describeAct, describeChoices, describeStep } from './describe-acts.js';
import { isShared, linkToBreak } from './share.js';

interface Props {
  readonly scene: Scenario;
  readonly recording: Recording;
  readonly time: number;
  readonly choices: readonly Choice[];
  /** The result of the counterexample search; undefined while the search is running. */
  readonly way: SearchResult | undefined;
  readonly notice: string | undefined;
  /** Plays the counterexample from its start. */
  readonly show: (acts: Scenario['acts']) => void;
  /** Restarts the challenge with the named rule of Paxos removed, or with all rules in effect if `without` is undefined. */
  readonly enter: (without: string | undefined) => void;
  /** Copies a URL to the clipboard. Resolves with false if the browser does not allow it. */
  readonly share: (address: string) => Promise<boolean>;
  readonly seek: (time: number) => void;
}

const steps = (count: number): string => (count === 1 ? '1 step' : `${count} steps`);

/** Describes what the exhaustive search proves when no rule is removed. */
export const describeProof = ({ states }: SearchResult): string =>
  `it explored all ${states.toLocaleString('en')} states that three acceptors can reach with two ballots, and found no counterexample`;

/** The caption of a rule challenge: one rule of Paxos is removed, and the user tries to get two values chosen. */
export const ChallengeCaption = ({ scene, recording, time, choices, way: searchResult, notice, show, enter, share, seek }: Props) => {
  const missing = REMOVABLE_RULES.find(({ name }) => name === scene.without);
  const done = scene.acts.filter(({ at }) => at <= time);
  const last = done.at(-1);
  /** The number of the scenario's user actions that playback has not reached yet, as while a counterexample is being replayed. */
  const ahead = scene.acts.length - done.length;
  const isBroken = recording.violation !== undefined && time >= recording.end;
  const shortest = searchResult?.acts?.length;
  const offence = recording.offences[0];
  /** True if an invariant detected a violation after the user's latest action. An unsaved vote is detected only once it is lost. */
  const isOffence = offence !== undefined && last !== undefined && offence.at <= time && offence.at >= last.at;
  const next = REMOVABLE_RULES[REMOVABLE_RULES.findIndex(({ name }) => name === scene.without) + 1];
  return (
    <div class={isBroken ? 'caption violated' : 'caption'}>
      <p aria-live="polite">
        {isBroken ? (
          <>
            <b>Two values are chosen:</b> {describeChoices(done, choices)}.
          </>
        ) : missing === undefined ? (
          <>
            <b>All rules are enabled.</b> {choices.length > 0 && `Only ${choices.map(({ text }) => text).join(' and ')} is chosen. `}
            {ahead === 0 && 'Select a node to propose a value, then deliver the messages in any order. Can you get two values chosen?'}
          </>
        ) : (
          <>
            {isShared() && ahead > 0 && <b>This is a replay of a shared counterexample. </b>}
            <b>{isOffence ? 'This step reveals a violation of the disabled rule:' : 'Disabled rule:'}</b> {missing.rule}{' '}
            {done.length === 0 && `${missing.told} `}
            {done.length + ahead === 0 &&
              'Try to get two values chosen: select a node to propose a value, then click messages to deliver them.'}
          </>
        )}
      </p>
      {isBroken && missing !== undefined && (
        <p>
          <b>Disabled rule:</b> {missing.rule} {missing.why}{' '}
          {offence !== undefined && (
            <button type="button" title={`first revealed ${describeStep(done, offence.at)}`} onClick={() => seek(offence.at)}>
              show the violation
            </button>
          )}
        </p>
      )}
      <p class="notice" role="status">
        {notice}
      </p>
      <p class="next">
        {!isBroken && (
          <span role="status">
            {last !== undefined && `Step ${done.length}: ${describeAct(last)}. `}
            {ahead > 0
              ? `The replay has ${steps(ahead)} left.`
              : searchResult === undefined
                ? 'Searching for a counterexample.'
                : shortest === undefined
                  ? `The search is complete: ${describeProof(searchResult)}.`
                  : `The search found a counterexample of ${steps(shortest)}.`}
          </span>
        )}
        {isBroken && (
          <a
            class="share"
            href={linkToBreak(scene)}
            onClick={async (event) => {
              const { href } = event.currentTarget;
              event.preventDefault();
              // If copying fails, navigate to the link, so that the user can share it from the address bar.
              if (!(await share(href))) location.assign(href);
            }}
          >
            share how you broke it
          </a>
        )}
        {searchResult?.acts !== undefined && !isBroken && ahead === 0 && (
          <button type="button" onClick={() => show(searchResult.acts ?? [])}>
            find a way to break it
          </button>
        )}
        {done.length > 0 && (
          <button type="button" onClick={() => enter(scene.without)}>
            start over
          </button>
        )}
        {isBroken && next !== undefined && (
          <button type="button" onClick={() => enter(next.name)}>
            next: {next.title}
          </button>
        )}
      </p>
    </div>
  );
};
