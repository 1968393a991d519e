import { useEffect, useMemo, useReducer, useRef, useState } from 'preact/hooks';
import { hasProblems } from '../../../operator/src/command/diagnosis/diagnosis.js';
import { spanText } from '../../../operator/src/command/format.js';
import type { Roles } from '../history/in-circle.js';
import { useAddress } from '../page/use-address.js';
import { Replay } from '../viewer/replay.js';
import { Viewer } from '../viewer/viewer.js';
import { Cluster } from './cluster.js';
import { Curves } from './curves.js';
import { follow } from './feed.js';
import { GroupChoice } from './group-choice.js';
import { linesIn } from './lines.js';
import { linksIn } from './links.js';
import { LiveRecorder } from './live-recorder.js';
import { NodeRows } from './node-rows.js';
import { Numbers } from './numbers.js';
import { Unknown, Verdict } from './verdict.js';

/** A topology in which all nodes have the same roles. */
const EQUAL: Roles = { nodes: [], roles: () => [], playing: () => [], plays: () => true };

/** The live dashboard of a running cluster. It records the nodes' status, and shows the current state or an earlier one. */
export const LiveApp = () => {
  const [, count] = useReducer((before: number, _: undefined) => before + 1, 0);
  const changed = (): void => count(undefined);
  const { cluster, watched, replay } = useMemo(() => {
    const made = new LiveRecorder();
    return { cluster: new Cluster(), watched: made, replay: new Replay(made, Number.POSITIVE_INFINITY) };
  }, []);
  // The group is in the URL, which may come from the page of another node.
  const [address, go] = useAddress();
  watched.choose(new URLSearchParams(address).get('group') ?? undefined);
  const [lost, setLost] = useState<string>();
  const isLost = lost !== undefined;
  const heardAt = useRef(Date.now());
  useEffect(() => {
    follow({
      begin: (nodes) => {
        cluster.begin(nodes);
        setLost(undefined);
      },
      hear: (news) => {
        heardAt.current = Date.now();
        cluster.hear(news);
        const { seen } = cluster;
        if (seen !== undefined) watched.take(seen);
        changed();
      },
      hearHour: (news) => {
        cluster.hearHour(news);
        changed();
      },
      lost: (why = 'it does not respond') => setLost(why),
      goTo: (at) => location.replace(`http://${at}/${location.hash}`),
    });
  }, []);
  const { newest, group, begun } = watched;
  const shown = useMemo(
    () => ({
      ...{ recording: watched.recording, from: watched.from, begun, cluster: EQUAL },
      lines: newest === undefined ? [] : linesIn(newest, group, begun),
      linksAt: (time: number) => linksIn(watched.at(time) ?? (newest as NonNullable<typeof newest>)),
    }),
    [newest, group],
  );
  useEffect(() => {
    if (newest !== undefined) document.title = `${isLost || hasProblems(newest.findings) ? '✗' : '✓'} Synod: ${newest.name}`;
  });
  const seen = watched.at(replay.time);
  if (newest === undefined || seen === undefined)
    return <p class="caption">{isLost ? `No data from the node: ${lost}. Retrying.` : 'Waiting for data from the node.'}</p>;
  const isNow = replay.isAtEnd;
  return (
    <div class={isLost && isNow ? 'stale' : ''}>
      <header>
        <h1>
          <a href={location.pathname}>Synod: {newest.name}</a>
        </h1>
        {newest.view.groups.length > 1 && (
          <GroupChoice
            groups={newest.view.groups.map(({ name }) => name)}
            group={group}
            choose={(name) => go(`${new URLSearchParams({ group: name })}`)}
          />
        )}
        <span class={isLost ? 'source lost' : 'source'} role="status">
          {isLost ? '✗ not live' : isNow ? `● live from node ${newest.self}` : `state ${spanText(newest.now - seen.now)} ago`}
        </span>
      </header>
      <Viewer
        shown={shown}
        replay={replay}
        changed={changed}
        says={
          <>
            <div aria-live="polite">
              {isLost && isNow ? <Unknown since={heardAt.current} node={newest.self} why={lost} /> : <Verdict seen={seen} />}
            </div>
            {group !== undefined && <Numbers seen={seen} group={group} />}
          </>
        }
        detailsOf={(node) => <NodeRows of={node} seen={seen} />}
      >
        <Curves seen={newest} />
      </Viewer>
    </div>
  );
};
