import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import type { HeldMessageView } from '../history/held-messages.js';
import type { Scenario, UntimedAct } from '../history/scenario.js';
import { LESSONS, type Lesson, momentsOf } from '../lessons/index.js';
import { CHALLENGE_START_MS, challengeOf } from '../rule-challenges/challenge-scenario.js';
import { REMOVABLE_RULES } from '../rule-challenges/rules.js';
import { ControlRun } from './all-rules-comparison.js';
import { ChallengeCaption } from './challenge-caption.js';
import { Picture } from './diagram.js';
import { type AbandonedLesson, FreeCaption } from './free-play-caption.js';
import { Header } from './header.js';
import { Waiting } from './held-message-list.js';
import { HistoryEntry } from './history-entry.js';
import { fragmentOf, initialStateOf, restoredStateOf, type SavedRun } from './initial-state.js';
import { Signs } from './legend.js';
import { Caption } from './lesson-caption.js';
import { LinkActions } from './link-actions.js';
import { LogTable } from './log-table.js';
import { sharedBy } from './majorities.js';
import { MajorityWords } from './majority-shapes.js';
import { Members } from './membership-panel.js';
import { obstacleTo } from './no-quorum-reason.js';
import { Actions } from './node-actions.js';
import { stopsIn } from './playback-stops.js';
import { PROTOCOLS } from './protocols.js';
import type { Guess } from './question.js';
import { describeCurrentQuorums } from './scenario-quorums.js';
import { isShared } from './share.js';
import { Controls } from './simulation-controls.js';
import { Transcript } from './transcript.js';
import { useDiagram } from './use-diagram.js';
import { usePlaying } from './use-playback-loop.js';
import { usePlayer } from './use-player.js';
import { takeReloadState, useSavedForReload } from './use-reload-state.js';
import { Tally, talliesIn } from './vote-tally.js';
import { withoutMessages } from './without-messages.js';

/**
 * Simulated time in ms at which free play (a simulation without a lesson) starts. By then the nodes are connected, and a log protocol has
 * elected a leader.
 */
const FREE_PLAY_START_MS = 700;

/** The suffix of the document title. Each view has its own title, by which the user finds it in the browser history. */
const TITLE = 'Synod playground';

interface Props {
  /** The control that opens a recorded trace. */
  readonly opener: ComponentChildren;
}

/** The playground's main page: lessons, rule challenges and free-form simulations. */
export const App = ({ opener }: Props) => {
  const initial = useMemo(() => {
    const saved = takeReloadState<SavedRun>('run');
    return saved === undefined ? initialStateOf(location.hash.slice(1)) : restoredStateOf(saved);
  }, []);
  const [lesson, setLesson] = useState(initial.lesson);
  const [left, setLeft] = useState<AbandonedLesson>();
  const [guess, setGuess] = useState<Guess>();
  const [selected, select] = useState<string>();
  const [showsAll, showAll] = useState(false);
  const [showsLog, showLog] = useState(false);
  const [notice, setNotice] = useState(initial.problem === undefined ? undefined : { text: initial.problem, at: initial.place.time });
  const { player, changed } = usePlayer(initial.place);
  const { scene, time, recording } = player;
  useSavedForReload<SavedRun>('run', () => ({ place: { scene: player.scene, time: player.time }, lesson: lesson?.id }));
  const [entry] = useState(() => new HistoryEntry(fragmentOf(initial.place, initial.lesson)));
  // The address reproduces each moment at which playback rests.
  useLayoutEffect(() => {
    if (!player.isPlaying) entry.update(fragmentOf(player, lesson));
    return () => entry.cancelUpdate();
  }, [player.isPlaying, scene, time, lesson]);
  /** True if playback stops at each caption, for the user to read it and continue. */
  const stopsToRead = lesson !== undefined || scene.byHand === true;
  const toggle = (): void => {
    if (player.isPlaying || !stopsToRead) player.isPlaying = !player.isPlaying;
    else player.playToNextMark();
  };
  usePlaying(player, toggle, changed);
  useEffect(() => {
    if (scene.byHand) player.searchCounterexample(scene.without);
  }, [scene.byHand, scene.without]);
  useEffect(() => {
    // Start playback automatically if the page was opened from a shared link that replays how a user broke Paxos.
    player.isPlaying = isShared() && scene.byHand === true && time === CHALLENGE_START_MS;
  }, [player]);
  // Clear the notice in the caption, such as "Link copied", once playback moves away from the time at which it appeared.
  useEffect(() => setNotice((said) => (said?.at === time ? said : undefined)), [time]);
  useEffect(() => {
    document.title = `${lesson?.title ?? (scene.byHand ? 'break Paxos' : 'custom simulation')} · ${TITLE}`;
  }, [lesson, scene.byHand]);

  const restart = (next: Scenario, at: number, nextLesson?: Lesson): void => {
    entry.push(fragmentOf(player, lesson), fragmentOf({ scene: next, time: at }, nextLesson));
    player.isPlaying = false;
    player.start(next, at);
    setLesson(nextLesson);
    setLeft(undefined);
    setGuess(undefined);
    setNotice(undefined);
    select(undefined);
    changed();
  };
  const learn = (next: Lesson): void => restart(next.scene, next.from, next);
  const enter = (without: string | undefined, acts: Scenario['acts'] = []): void => restart(challengeOf(without, acts), CHALLENGE_START_MS);
  const leave = (): void => {
    if (lesson !== undefined) {
      setLeft({ lesson, time: player.time });
      // Make the back button return to this moment of the lesson.
      entry.push(fragmentOf(player, lesson), fragmentOf(player, undefined));
    }
    setLesson(undefined);
    setGuess(undefined);
    setNotice(undefined);
  };
  const act = (...acts: readonly UntimedAct[]): void => {
    leave();
    player.addActions(...acts);
    entry.replace(fragmentOf(player, undefined));
    // Close the popover of the selected node, which would cover the effects of the user's action. Actions on a link leave it open.
    if (!acts.some((act) => 'from' in act)) select(undefined);
    // Resume playback, so that the user sees the consequences of the action just taken.
    player.playToNextMark();
    changed();
  };
  const { shown, choices, acceptors, quorum, canChange } = useDiagram(scene, recording, time);
  const { moment, links, values, majorities } = shown;
  /** Copies a link to the clipboard. Resolves with false if the browser does not allow it. */
  const copy = async (address: string, description: string): Promise<boolean> => {
    try {
      await navigator.clipboard.writeText(address);
    } catch {
      return false;
    }
    setNotice({ text: `Link copied. It ${description}.`, at: player.time });
    return true;
  };
  const copyLink = async (): Promise<void> => {
    player.isPlaying = false;
    const description = lesson === undefined ? 'replays this whole simulation' : 'opens this step of the lesson';
    entry.replace(fragmentOf(player, lesson));
    changed();
    if (!(await copy(location.href, description)))
      setNotice({ text: `Copy the link from the address bar. It ${description}.`, at: player.time });
  };
  const moments = useMemo(
    () => (lesson === undefined ? stopsIn(scene, recording) : momentsOf(lesson, recording)),
    [lesson, scene, recording, recording.end],
  );
  // Stop playback at a lesson's last caption, since nothing after it is scripted, or else at an invariant violation.
  const endsAt = moments.length === lesson?.captions.length ? moments.at(-1) : recording.violation && recording.end;
  player.stopsAt = endsAt || Number.POSITIVE_INFINITY;
  player.startsAt = lesson?.from ?? (scene.byHand ? CHALLENGE_START_MS : 0);
  player.marks = moments;
  const view = moment.nodes.find(({ node }) => node === selected);
  const withDisk = moment.nodes.filter(({ node, isWiped }) => acceptors.includes(node) && !isWiped);
  const link = selected?.split(',') ?? [];
  const deliver = ({ from, to, what }: HeldMessageView): void => act({ do: 'deliver', from, to, what });
  const seek = (at: number): void => {
    player.isPlaying = false;
    player.seek(at);
    changed();
  };
  const obstacle = lesson === undefined ? obstacleTo(moment.nodes, acceptors, links, quorum) : undefined;

  const count = moments.filter((at) => at <= time).length;
  const answers = lesson?.captions[count - 1]?.answers;
  const answer = (said: string, isRight: boolean): void => {
    setGuess({ of: count, said, isRight });
    player.playToNextMark();
    changed();
  };
  const choose = (what: string): void => {
    if (answers !== undefined && 'node' in answers && guess?.of !== count && what !== selected && !what.includes(','))
      return answer(`node ${what}`, what === answers.node);
    select(what === selected ? undefined : what);
    setNotice(undefined);
  };

  const nextInOrder = lesson && LESSONS[LESSONS.indexOf(lesson) + 1];
  const next =
    lesson &&
    (nextInOrder === undefined
      ? { title: 'break Paxos', go: () => enter(REMOVABLE_RULES[0]?.name) }
      : { title: 'next lesson', go: () => learn(nextInOrder) });

  // Most animation frames only move messages, so avoid re-rendering the header.
  const header = useMemo(
    () => (
      <Header
        lesson={lesson}
        scene={scene}
        protocols={PROTOCOLS}
        learn={learn}
        begin={(next) => restart(next, FREE_PLAY_START_MS)}
        enter={enter}
        copyLink={() => void copyLink()}
      >
        {opener}
      </Header>
    ),
    [lesson, scene, opener, recording.violation],
  );
  const isBroken = scene.byHand === true && recording.violation !== undefined && time >= recording.end;
  const problem = player.error ?? recording.violation ?? notice?.text ?? obstacle;
  const tallies = scene.protocol === 'fast-paxos' ? talliesIn(moment.nodes) : [];
  const votesNeeded = (step: number): number =>
    acceptors.findIndex((_, i) => quorum?.isPhase2(new Set(acceptors.slice(0, i + 1)), step)) + 1;

  return (
    <>
      {header}
      <main class={stopsToRead ? 'scene lesson' : 'scene'}>
        <div class="guide">
          <Controls player={player} isLesson={stopsToRead} showsAll={showsAll} next={next} toggle={toggle} changed={changed} />
          {scene.byHand ? (
            <ChallengeCaption
              scene={scene}
              recording={recording}
              time={time}
              choices={choices}
              way={player.searchResults.get(scene.without)}
              notice={notice?.text}
              show={(acts) => enter(scene.without, acts)}
              enter={enter}
              share={(address) => copy(address, 'replays your counterexample')}
              seek={seek}
            />
          ) : lesson === undefined ? (
            <FreeCaption
              done={scene.acts.filter((each) => each.at <= time && !left?.lesson.scene.acts.includes(each))}
              notice={problem}
              left={left}
              goBack={() => left && restart(left.lesson.scene, left.time, left.lesson)}
            />
          ) : (
            <Caption
              lesson={lesson}
              count={count}
              isPast={time > (moments[count - 1] ?? time)}
              notice={problem}
              silence={player.skippedMs}
              guess={guess}
              answer={answer}
              leave={() => {
                leave();
                changed();
              }}
            />
          )}
        </div>
        <div class="stage">
          <Picture
            {...(isBroken ? withoutMessages(shown) : shown)}
            isReducedMotion={player.isReducedMotion}
            selected={selected}
            showsRoutine={showsAll}
            select={choose}
            deliver={deliver}
          >
            {view !== undefined && (
              <Actions
                view={view}
                isSimple={scene.byHand === true}
                canChange={canChange === true}
                hasLastDisk={withDisk.length === 1 && withDisk[0] === view}
                proposed={scene.acts.filter((each) => each.do === 'propose').length}
                act={act}
              />
            )}
            {link.length === 2 && <LinkActions ends={link as [string, string]} links={links} act={act} />}
          </Picture>
          {scene.byHand && !isBroken && <Waiting messages={moment.waiting} deliver={deliver} />}
          <p class="quorums">
            {majorities.length > 0 ? (
              <MajorityWords majorities={majorities} shared={sharedBy(majorities)} values={values} />
            ) : tallies.length > 0 ? (
              <Tally tallies={tallies} needed={votesNeeded} values={values} />
            ) : (
              describeCurrentQuorums(quorum, moment.members)
            )}
          </p>
          {lesson === undefined && !scene.byHand && <Members moment={moment} canChange={canChange} act={act} />}
          <p class="signs">
            <Signs nodes={moment.nodes} />
            <label>
              <input type="checkbox" checked={showsAll} onChange={({ currentTarget }) => showAll(currentTarget.checked)} /> show details
            </label>
          </p>
        </div>
        <div class="words">
          <LogTable nodes={moment.nodes} isChosen={shown.isChosen} values={values} />
          {scene.byHand && scene.without !== undefined && scene.acts.length > 0 && (
            <ControlRun
              scene={scene}
              time={time}
              isStill={player.isReducedMotion}
              isBroken={isBroken}
              repair={() => enter(undefined, scene.acts)}
            />
          )}
          <details open={showsLog} onToggle={({ currentTarget }) => showLog(currentTarget.open)}>
            <summary>event transcript</summary>
            {showsLog && (
              <>
                {recording.lines.some(({ at, text }) => at <= time && text.includes('▣')) && (
                  <p class="signs">▣ sent only after the sender’s records, such as a promise or vote, were written to disk</p>
                )}
                <Transcript
                  lines={recording.lines}
                  from={lesson?.from ?? (scene.byHand ? CHALLENGE_START_MS : Math.min(FREE_PLAY_START_MS, initial.place.time))}
                  time={time}
                  showsFuture={lesson === undefined && !scene.byHand}
                  showsAll={showsAll}
                  seek={seek}
                />
              </>
            )}
          </details>
        </div>
      </main>
    </>
  );
};
