import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { MajorityWords } from '../page/majority-shapes.js';
import { Picture } from '../page/picture.js';
import { Signs } from '../page/signs.js';
import { Transcript } from '../page/transcript.js';
import { usePlaying } from '../page/use-playing.js';
import { clockText } from './clock-text.js';
import { Details } from './details.js';
import { knownIn } from './known.js';
import { withTimes, withWords } from './lines.js';
import type { Replay } from './replay.js';
import { ReplayControls } from './replay-controls.js';
import type { Shown } from './shown.js';
import './viewer.css';

interface Props {
  readonly shown: Shown;
  readonly replay: Replay;
  readonly changed: () => void;
  /** The summary shown at the top. */
  readonly says: ComponentChildren;
  /** Returns the details of a node that its card does not show. */
  readonly detailsOf: (node: string) => ComponentChildren;
  /** Content shown above the transcript. */
  readonly children?: ComponentChildren;
}

const NOTHING: NonNullable<Shown['proofIn']> = () => ({ majorities: [], shared: [] });

/** The viewer for any recording: a diagram of the nodes and messages at one time, and the transcript. */
export const Viewer = ({ shown, replay, changed, says, detailsOf, children }: Props) => {
  const { recording, cluster, from, begun, lines: all, story, about, values, linksAt, proofIn = NOTHING, drawn = (nodes) => nodes } = shown;
  const [selected, select] = useState<string>();
  const choose = (what: string): void => select(what === selected ? undefined : what);
  const [showsAll, showAll] = useState(false);
  const [words, want] = useState('');
  const now = begun === undefined ? 0 : begun + recording.end;
  const lines = useMemo(
    () => withWords(withTimes(story === undefined || showsAll ? all : story, begun, now), words),
    [all, story, showsAll, words, begun],
  );
  // This must run before `replay.time` is read.
  useMemo(() => replay.follow(shown, lines), [replay, shown, lines]);
  usePlaying(replay, () => replay.toggle(), changed);

  const { time } = replay;
  const seen = recording.at(time);
  const moment = { ...seen, nodes: useMemo(() => drawn(seen.nodes, time), [seen.nodes, shown]) };
  const isChosen = useMemo(() => knownIn(seen.nodes, about?.cells), [seen.nodes, about]);
  const { majorities, shared } = useMemo(() => proofIn(seen.nodes), [seen.nodes, proofIn]);
  const links = linksAt(time);
  const isRunning = moment.nodes.some(({ facts }) => facts !== undefined);
  return (
    <main class="scene viewer" onKeyDown={({ key }) => key === 'Escape' && select(undefined)}>
      <div class="guide">{says}</div>
      <div class="stage">
        <Picture
          moment={moment}
          time={time}
          isStill={replay.inSteps}
          nodes={moment.nodes.map(({ node }) => node)}
          cluster={cluster}
          links={links}
          isChosen={isChosen}
          majorities={majorities}
          {...(values && { values })}
          {...(about && { about })}
          selected={selected}
          showsRoutine={false}
          select={choose}
        >
          {selected !== undefined && (
            <Details of={selected} links={links} close={() => choose(selected)}>
              {detailsOf(selected)}
            </Details>
          )}
        </Picture>
        <ReplayControls replay={replay} clock={begun === undefined ? undefined : clockText(begun + time, now)} changed={changed} />
        <p class="quorums">
          <MajorityWords majorities={majorities} shared={shared} values={values} />
        </p>
        <p class="signs">Select a node or a link to see its details.</p>
      </div>
      <div class="words">
        {children}
        <h2>Events</h2>
        <p class="signs">
          <input
            type="search"
            value={words}
            placeholder="filter by node or text"
            aria-label="filter events"
            onInput={({ currentTarget }) => want(currentTarget.value)}
          />
          {story !== undefined && story.length < all.length && (
            <label>
              <input type="checkbox" checked={showsAll} onChange={({ currentTarget }) => showAll(currentTarget.checked)} /> show all events,{' '}
              {shown.besides}
            </label>
          )}
        </p>
        {lines.length === 0 && <p>No events{words.trim() !== '' && ' match this filter'}.</p>}
        <Transcript
          lines={lines}
          from={Number.NEGATIVE_INFINITY}
          reaches={from}
          time={time}
          seek={(at) => {
            replay.seek(at);
            changed();
          }}
        />
        {!isRunning && (
          <p class="signs">
            <Signs nodes={moment.nodes} />
          </p>
        )}
      </div>
    </main>
  );
};
