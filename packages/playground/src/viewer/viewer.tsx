import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { Picture } from '../page/diagram.js';
import { Signs } from '../page/legend.js';
import { MajorityWords } from '../page/majority-shapes.js';
import { Transcript } from '../page/transcript.js';
import { usePlaying } from '../page/use-playback-loop.js';
import { knownIn } from './chosen-values.js';
import { clockText } from './clock-text.js';
import { Details } from './details.js';
import type { PlaybackController } from './playback-controller.js';
import type { PreparedRecording } from './prepared-recording.js';
import { ReplayControls } from './replay-controls.js';
import { withTimes, withWords } from './transcript-lines.js';
import './viewer.css';

interface Props {
  readonly shown: PreparedRecording;
  readonly replay: PlaybackController;
  readonly changed: () => void;
  /** The summary of the recording or live cluster, shown at the top of the viewer. */
  readonly says: ComponentChildren;
  /** Returns the details of a node that its card does not show. */
  readonly detailsOf: (node: string) => ComponentChildren;
  /** Content shown above the transcript. */
  readonly children?: ComponentChildren;
}

const NO_PROOF: NonNullable<PreparedRecording['proofIn']> = () => ({ majorities: [], shared: [] });

/** The viewer for any recording: a diagram of the nodes and messages at one time, and the transcript. */
export const Viewer = ({ shown, replay, changed, says: summary, detailsOf, children }: Props) => {
  const {
    recording,
    cluster,
    from,
    begun,
    lines: all,
    story,
    about,
    values,
    linksAt,
    proofIn = NO_PROOF,
    drawn = (nodes) => nodes,
  } = shown;
  const [selected, select] = useState<string>();
  const choose = (what: string): void => select(what === selected ? undefined : what);
  const [showsAll, showAll] = useState(false);
  const [filter, setFilter] = useState('');
  const now = begun === undefined ? 0 : begun + recording.end;
  const lines = useMemo(
    () => withWords(withTimes(story === undefined || showsAll ? all : story, begun, now), filter),
    [all, story, showsAll, filter, begun],
  );
  // Update the playback controller with the current recording and transcript lines. This must happen during rendering, not in an effect,
  // because `replay.time` is read below.
  useMemo(() => replay.setRecording(shown, lines), [replay, shown, lines]);

  const { time } = replay;
  const recorded = recording.at(time);
  const moment = { ...recorded, nodes: useMemo(() => drawn(recorded.nodes, time), [recorded.nodes, shown]) };
  const isChosen = useMemo(() => knownIn(recorded.nodes, about?.cells), [recorded.nodes, about]);
  const { majorities, shared } = useMemo(() => proofIn(recorded.nodes), [recorded.nodes, proofIn]);
  const links = linksAt(time);
  const isRunning = moment.nodes.some(({ facts }) => facts !== undefined);
  // On the page of a running cluster, the space bar scrolls. Playing would replace the present with the past.
  usePlaying(replay, isRunning ? undefined : () => replay.toggle(), changed);
  return (
    <main class="scene viewer">
      <div class="guide">{summary}</div>
      <div class="stage">
        <Picture
          moment={moment}
          time={time}
          isReducedMotion={replay.isReducedMotion}
          nodes={moment.nodes.map(({ node }) => node)}
          cluster={cluster}
          links={links}
          isChosen={isChosen}
          protocol={shown.protocol}
          majorities={majorities}
          {...(values && { values })}
          {...(about && { about })}
          selected={selected}
          showsRoutine={false}
          select={choose}
        >
          {selected !== undefined && (
            <Details
              of={selected}
              links={links}
              otherwise={isRunning ? 'connected' : begun === undefined ? 'no injected fault' : 'see the events'}
            >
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
            value={filter}
            placeholder="filter by node or text"
            aria-label="filter events"
            onInput={({ currentTarget }) => setFilter(currentTarget.value)}
          />
          {story !== undefined && story.length < all.length && (
            <label>
              <input type="checkbox" checked={showsAll} onChange={({ currentTarget }) => showAll(currentTarget.checked)} /> show all events,{' '}
              {shown.besides}
            </label>
          )}
        </p>
        {lines.length === 0 && <p>No events{filter.trim() !== '' && ' match this filter'}.</p>}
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
