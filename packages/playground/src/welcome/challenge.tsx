import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { UntimedAct } from '../history/scenario.js';
import { LESSONS } from '../lessons/index.js';
import type { Bookmark } from '../page/bookmark.js';
import { Picture } from '../page/diagram.js';
import { linkKey } from '../page/link-state.js';
import { sharedBy } from '../page/majorities.js';
import { MajorityWords } from '../page/majority-shapes.js';
import { obstacleTo } from '../page/no-quorum-reason.js';
import { useDiagram } from '../page/use-diagram.js';
import { usePlaying } from '../page/use-playback-loop.js';
import { usePlayer } from '../page/use-player.js';
import { takeReloadState, useSavedForReload } from '../page/use-reload-state.js';
import { withoutMessages } from '../page/without-messages.js';
import { linkToChallenge } from '../rule-challenges/challenge-scenario.js';
import { REMOVABLE_RULES } from '../rule-challenges/rules.js';
import { injectedFaultsAt, isAgreed, isRoundStuck, NEXT_ROUND_DELAY_MS, PROPOSE_AT_MS, roundOf } from './round-scenarios.js';

/** Playback speed in simulated ms per second. A message then takes 1 to 2 s. */
const SPEED = 15;

/** The Paxos rule that the user can remove on the welcome page. Without it, two values are chosen as soon as two clients propose. */
const [RULE] = REMOVABLE_RULES;

const describeProposals = (values: readonly string[]): string => {
  if (values.length === 0) return 'No client proposes a value';
  return `${values.length > 1 ? 'One' : 'A'} client proposes ${values.join(', another ')}`;
};

/** The state of the challenge that survives a reload, and a visit to another page. */
interface Progress {
  readonly round: number;
  readonly before: { readonly agreed: number; readonly disagreed: number };
  readonly place: Bookmark;
}

const FIRST_ROUND: Progress = {
  round: 0,
  before: { agreed: 0, disagreed: 0 },
  place: { scene: roundOf(0, { down: [], cut: [] }, undefined), time: PROPOSE_AT_MS },
};

/** The welcome page's challenge: three nodes decide one value after another, and the user tries to make them disagree. */
export const Dare = () => {
  const [initial] = useState(() => takeReloadState<Progress>('welcome') ?? (history.state as Progress | null) ?? FIRST_ROUND);
  const [round, setRound] = useState(initial.round);
  const [before, setBefore] = useState(initial.before);
  const { player, changed } = usePlayer(initial.place);
  const progress = (): Progress => ({ round, before, place: { scene: player.scene, time: player.time } });
  useSavedForReload('welcome', progress);
  // The back button returns to the last action or round.
  useLayoutEffect(() => {
    if (location.hash === '') history.replaceState(progress(), '');
  }, [player.scene]);
  // The page is long, so the space bar scrolls it.
  usePlaying(player, undefined, changed);
  const { scene, time, recording } = player;
  const { without } = scene;
  const { shown, choices, acceptors, quorum } = useDiagram(scene, recording, time);
  const { moment, links, values, majorities } = shown;
  const isBroken = choices.length > 1;
  const [first] = choices;
  const isOver = first === undefined ? isRoundStuck(scene, time) : !isBroken && time >= first.at + NEXT_ROUND_DELAY_MS;

  // Until the worker has simulated a new run, the picture keeps showing the previous one, and so must the score and the caption.
  const isSimulated = recording.end > 0;
  const score = useRef(before);
  if (isSimulated)
    score.current = { agreed: before.agreed + Number(isAgreed(scene, choices, time)), disagreed: before.disagreed + Number(isBroken) };
  const { agreed, disagreed } = score.current;

  /**
   * Returns the faults that the user has injected. It reads the player's current state, because the `scene` and `time` captured at render
   * time may be stale in memoized event handlers and in effects.
   */
  const currentFaults = () => injectedFaultsAt(player.scene, player.time);
  /**
   * Starts the challenge's next round: a new simulation with new proposals and the same faults. `rule` is the Paxos rule to remove, if any.
   */
  const startRound = (rule: string | undefined): void => {
    player.start(roundOf(round + 1, currentFaults(), rule), PROPOSE_AT_MS);
    player.isPlaying = true;
    setRound(round + 1);
    setBefore({ agreed, disagreed });
    changed();
  };
  useEffect(() => {
    player.speed = SPEED;
    // If the user prefers reduced motion, do not start playing automatically.
    player.isPlaying = !matchMedia('(prefers-reduced-motion: reduce)').matches;
    changed();
  }, [player]);
  useEffect(() => {
    if (isOver) startRound(without);
  }, [isOver]);

  const act = (...acts: readonly UntimedAct[]): void => {
    player.addActions(...acts);
    player.isPlaying = true;
    changed();
  };
  /** Toggles a fault: crashes or restarts a node, or cuts or repairs a link. */
  const toggle = (what: string): void => {
    const [one = '', other] = what.split(',');
    if (other === undefined) return act({ do: currentFaults().down.includes(one) ? 'start' : 'kill', node: one });
    const isCut = links.get(linkKey(one, other))?.isCut === true;
    const directions = [
      [one, other],
      [other, one],
    ] as const;
    act(...directions.map(([from, to]) => ({ do: isCut ? 'mend' : 'cut', from, to }) as const));
  };
  const obstacle = obstacleTo(moment.nodes, acceptors, links, quorum);
  const proposals = scene.acts.flatMap((each) => (each.do === 'propose' ? [each.text] : []));
  const caption = useRef<VNode>(undefined);
  if (isSimulated || caption.current === undefined)
    caption.current = (
      <>
        <p class={isBroken ? 'outcome broken' : 'outcome'} role="status">
          {isBroken ? (
            <>
              <b>They disagree:</b> {choices.map(({ text }) => text).join(' and ')} are both chosen.
            </>
          ) : obstacle !== undefined && first === undefined ? (
            <>
              <b>They wait.</b> {obstacle} Paxos stops rather than risk a disagreement.
            </>
          ) : first === undefined ? (
            <>
              {describeProposals(proposals)}.{' '}
              {without === undefined ? 'Only one value can be chosen.' : 'Without the rule, one vote chooses a value.'}
            </>
          ) : (
            <b>{without === undefined ? `They agree on ${first.text}.` : `So far, only ${first.text} is chosen.`}</b>
          )}
        </p>
        <p class="score">
          agreed: <b>{agreed}</b>, disagreed: <b>{disagreed}</b>
        </p>
      </>
    );
  return (
    <section class="dare" aria-label="three nodes">
      <div class="stage">
        <Picture
          {...(isBroken ? withoutMessages(shown) : shown)}
          isReducedMotion={player.isReducedMotion}
          selected={undefined}
          showsRoutine={false}
          select={toggle}
        />
        <p class="quorums">
          <MajorityWords majorities={majorities} shared={sharedBy(majorities)} values={values} />
        </p>
      </div>
      <div class="tries">
        {caption.current}
        <ul>
          <li>Click a node to crash it, and again to restart it.</li>
          <li>Click a link to cut it.</li>
          <li>
            <button type="button" onClick={() => startRound(without)}>
              propose two values at once
            </button>
          </li>
        </ul>
        <p>Can’t make them disagree? Switch off this rule:</p>
        <p>
          <label class="rule">
            <input
              type="checkbox"
              checked={without === undefined}
              onChange={({ currentTarget: { checked } }) => startRound(checked ? undefined : RULE?.name)}
            />{' '}
            {RULE?.rule}
          </label>
        </p>
        {isBroken && <p>{RULE?.why}</p>}
        <p class="ways">
          <a class="start" href={`#${LESSONS[0]?.id}`}>
            {isBroken ? 'see how the rule works' : 'learn how it works'}
          </a>
          <a href={`#${linkToChallenge(REMOVABLE_RULES[1]?.name)}`}>break another rule</a>
          <button
            type="button"
            onClick={() => {
              player.isPlaying = !player.isPlaying;
              changed();
            }}
          >
            {player.isPlaying ? 'pause' : 'play'}
          </button>
        </p>
      </div>
    </section>
  );
};
