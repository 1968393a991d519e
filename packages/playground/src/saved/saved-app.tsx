import type { ComponentChildren } from 'preact';
import { useMemo, useReducer } from 'preact/hooks';
import { PlaybackController } from '../viewer/playback-controller.js';
import { Viewer } from '../viewer/viewer.js';
import { CHECKED_PROTOCOLS, type SavedRecording } from './format.js';
import { ruleIn } from './invariant-explanations.js';
import { KnownCells } from './node-details.js';
import { shownOf } from './prepare-for-viewer.js';
import { faultsAt } from './recorded-faults.js';

interface Props {
  /** The recording; undefined if none has been opened yet, or the page was reloaded. */
  readonly saved: SavedRecording | undefined;
  readonly children: ComponentChildren;
}

/** The number of lines before a violation at which playback starts. */
const LINES_BEFORE_VIOLATION = 4;

const titleOf = ({ protocol, seed, begun, from }: SavedRecording): string =>
  begun === undefined
    ? `simulation: ${protocol}, seed ${seed}`
    : `trace of real nodes: ${protocol}, ${new Date(begun + from).toLocaleString()}`;

const successText = ({ begun, protocol }: SavedRecording): string => {
  if (begun === undefined) return 'This run violated no invariant.';
  return CHECKED_PROTOCOLS.includes(protocol)
    ? 'These traces show no invariant violation.'
    : `This page checks no invariants of ${protocol}.`;
};

const Header = ({ title, children }: { readonly title: string; readonly children: ComponentChildren }) => (
  <header>
    <h1>
      <a href={location.pathname}>Synod playground</a>
    </h1>
    <span>{title}</span>
    {children}
  </header>
);

/** Shows an opened recording, or prompts for one. */
export const SavedApp = ({ saved, children }: Props) =>
  saved === undefined ? (
    <>
      <Header title="no recording">{children}</Header>
      <p class="caption">
        Drop a recording on this page, or open one: a failed simulation saves <code>playground.json.gz</code>, and <code>synod record</code>{' '}
        collects traces from real nodes. The file is not uploaded.
      </p>
    </>
  ) : (
    <Saved saved={saved}>{children}</Saved>
  );

/** The viewer of a recording from a simulation or from real nodes, with its violation, if any. */
const Saved = ({ saved, children }: Props & { readonly saved: SavedRecording }) => {
  const [, rerender] = useReducer((before: number, _: undefined) => before + 1, 0);
  const { shown, replay } = useMemo(() => {
    const prepared = shownOf(saved);
    const player = new PlaybackController(prepared);
    player.setRecording(prepared, prepared.story ?? prepared.lines);
    if (saved.violation !== undefined) player.nearEnd(LINES_BEFORE_VIOLATION);
    // Open a recording of real nodes (one with a wall-clock start time) at its end, since the nodes' state is unknown at its start.
    else if (saved.begun !== undefined) player.toEnd();
    return { shown: prepared, replay: player };
  }, [saved]);
  const { faults } = faultsAt(saved.troubles, replay.time);
  const rule = ruleIn(saved.violation ?? '');
  const seconds = ((saved.to - saved.from) / 1000).toFixed(1);
  return (
    <>
      <Header title={titleOf(saved)}>{children}</Header>
      <Viewer
        shown={shown}
        replay={replay}
        changed={() => rerender(undefined)}
        says={
          <div class={replay.isAtEnd && saved.violation !== undefined ? 'caption violated' : 'caption'}>
            <p>{saved.violation === undefined ? successText(saved) : <b>{saved.violation}</b>}</p>
            {rule !== undefined && <p>Invariant: {rule}</p>}
            {saved.findings?.map((finding) => (
              <p key={finding}>{finding}</p>
            ))}
            {saved.from > 0 && (
              <p>
                The viewer has the last {seconds} s{saved.violation !== undefined && ' before the violation'}, and the state of the nodes at
                the start of that period.
              </p>
            )}
            {faults.length > 0 && <p class="troubles">Active faults: {faults.join(', ')}.</p>}
          </div>
        }
        detailsOf={(node) => <KnownCells of={shown.recording.at(replay.time).nodes.find((view) => view.node === node)} />}
      />
    </>
  );
};
