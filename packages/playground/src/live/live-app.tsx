import { useEffect, useLayoutEffect, useMemo, useReducer, useRef, useState } from 'preact/hooks';
import type { Roles } from '../history/circle-layout.js';
import { useAddress } from '../page/use-url-fragment.js';
import { PlaybackController } from '../viewer/playback-controller.js';
import { Viewer } from '../viewer/viewer.js';
import { ActorInspector } from './actor-inspector.js';
import { ActorsPanel } from './actors-panel.js';
import { Curves } from './charts.js';
import { healthOf } from './cluster-health.js';
import { linesIn } from './event-lines.js';
import { follow } from './feed-client.js';
import { GroupChoice } from './group-selector.js';
import { PastVerdict, StatusAge, Unknown, Verdict } from './health-summary.js';
import { Numbers } from './key-figures.js';
import { LiveRecorder } from './live-recorder.js';
import { LiveViewBuilder } from './live-view-builder.js';
import { NodeRows } from './node-details.js';
import { pageUrlAt } from './read-token.js';
import { TokenPrompt } from './token-prompt.js';
import { linksIn, unknownLinks } from './unreachable-links.js';

/** A placeholder role assignment for the live dashboard's diagram, which draws every node as having all Paxos roles. */
const EQUAL: Roles = { nodes: [], roles: () => [], playing: () => [], plays: () => true };

/** Time in ms for which the newest status stands for the present. The feed usually sends one every second. */
const MAX_STATUS_AGE_MS = 2_000;

/** The live dashboard of a running cluster. It records the nodes' status, and shows the current state or an earlier one. */
export const LiveApp = () => {
  const [, count] = useReducer((before: number, _: undefined) => before + 1, 0);
  const changed = (): void => count(undefined);
  const { cluster, watched, replay } = useMemo(() => {
    const liveRecorder = new LiveRecorder();
    return {
      cluster: new LiveViewBuilder(location.host),
      watched: liveRecorder,
      replay: new PlaybackController(liveRecorder, Number.POSITIVE_INFINITY),
    };
  }, []);
  // The selected group is kept in the URL fragment, so that it survives a failover to another node's page.
  const [address, go] = useAddress();
  watched.selectGroup(new URLSearchParams(address).get('group') ?? undefined);
  const [lost, setLost] = useState<string>();
  const [needsToken, setNeedsToken] = useState(false);
  // A group stays in this set while its replicas are down, so that the form for its actors keeps its input.
  const [actorGroups] = useState(() => new Set<string>());
  const isLost = lost !== undefined;
  const lastMessageAt = useRef(Date.now());
  useEffect(() => {
    follow({
      onNodes: (nodes) => cluster.onNodes(nodes),
      onNodeMessage: (message, receivedAt) => {
        cluster.onNodeMessage(message);
        const liveView = cluster.build();
        if (liveView === undefined) return;
        lastMessageAt.current = receivedAt;
        watched.add(liveView);
        setLost(undefined);
        changed();
      },
      onHistory: (message) => {
        cluster.onHistory(message);
        changed();
      },
      onLost: (why = 'it does not respond') => {
        cluster.onLost();
        watched.onLost();
        setLost(why);
      },
      fallbacks: () => cluster.sightings.map(({ at }) => at),
      onTokenNeeded: () => setNeedsToken(true),
      goTo: (at) => location.replace(pageUrlAt(at)),
    });
  }, []);
  const { newest, group, begun } = watched;
  const shown = useMemo(
    () => ({
      ...{ recording: watched.recording, from: watched.from, begun, cluster: EQUAL },
      lines: newest === undefined ? [] : linesIn(watched.events.all, newest.view, group, begun),
      linksAt: (time: number) => {
        const then = watched.at(time);
        return then === undefined ? unknownLinks(watched.recording.at(time).nodes) : linksIn(then);
      },
    }),
    [newest, group],
  );
  const staleAt = lastMessageAt.current + MAX_STATUS_AGE_MS;
  const isStale = newest !== undefined && Date.now() >= staleAt;
  // A hidden tab runs no animation frames, which delays other effects.
  useLayoutEffect(() => {
    const timer = newest === undefined || isStale ? undefined : setTimeout(changed, staleAt - Date.now());
    return () => clearTimeout(timer);
  });
  useLayoutEffect(() => {
    const state = isLost ? '✗ connection lost ·' : isStale ? '? no new status ·' : newest && healthOf(newest).title;
    if (state !== undefined) document.title = `${state} Synod${newest === undefined ? '' : `: ${newest.name}`}`;
  }, [isLost, isStale, newest]);
  if (needsToken) return <TokenPrompt />;
  const seen = watched.at(replay.time);
  if (newest === undefined)
    return <p class="caption">{isLost ? `No data from the node: ${lost}. Retrying.` : 'Waiting for data from the node.'}</p>;
  const isNow = replay.isAtEnd;
  const showPresent = (): void => {
    replay.toEnd();
    changed();
  };
  for (const { name, reports } of newest.view.groups) if ([...reports.values()].some((each) => each.durableActors)) actorGroups.add(name);
  return (
    <div class={!isNow ? 'past' : isLost ? 'stale' : ''}>
      <header>
        <h1>{isLost ? `Synod: ${newest.name}` : <a href={location.pathname}>Synod: {newest.name}</a>}</h1>
        {watched.groups.length > 1 && (
          <GroupChoice groups={watched.groups} group={group} choose={(name) => go(`${new URLSearchParams({ group: name })}`)} />
        )}
        <span class={isLost || !isNow ? 'source lost' : 'source'} role="status">
          {isLost ? '✗ not live' : isNow ? `${isStale ? 'waiting for' : '● live from'} node ${newest.self}` : 'past view'}
        </span>
      </header>
      {group !== undefined && actorGroups.has(group) && <ActorInspector key={group} group={group} />}
      <Viewer
        shown={shown}
        replay={replay}
        changed={changed}
        says={
          <>
            <section aria-label="now" aria-live="polite">
              {!isNow && <h2>Now</h2>}
              {isLost ? (
                <Unknown since={newest.now} node={newest.self} why={lost} sightings={cluster.sightings} />
              ) : (
                <Verdict seen={newest} isStale={isStale} />
              )}
            </section>
            {!isNow && <PastVerdict seen={seen} now={newest.now} leave={showPresent} />}
          </>
        }
        detailsOf={(node) => (seen ? <NodeRows of={node} seen={seen} /> : <p>The page has no status from that time.</p>)}
      >
        {!isLost && isNow && <StatusAge seen={newest} />}
        {seen && group !== undefined && <Numbers seen={seen} group={group} />}
        {seen && group !== undefined && <ActorsPanel seen={seen} group={group} />}
        <Curves seen={newest} />
      </Viewer>
    </div>
  );
};
