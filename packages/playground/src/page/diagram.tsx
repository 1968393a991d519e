import type { ComponentChildren } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { inCircle, type Roles } from '../history/circle-layout.js';
import type { HeldMessageView } from '../history/held-messages.js';
import type { Moment } from '../history/recording.js';
import type { IsChosen } from './chosen-value-tracker.js';
import type { Client } from './client-requests.js';
import { NARROW, type Point, placesOf, sizeFor } from './geometry.js';
import { ArrowHeads, LinkLine, wordsOn } from './link-line.js';
import type { LinkState } from './link-state.js';
import type { Majority } from './majorities.js';
import { MajorityShapes } from './majority-shapes.js';
import { marksAt } from './message-markers.js';
import { Messages } from './messages.js';
import { NodeCard } from './node-card.js';
import { Popover } from './popover.js';
import { useMedia } from './use-media.js';
import type { ValueColors } from './value-colors.js';

interface Props {
  readonly moment: Moment;
  readonly time: number;
  /** True in reduced-motion mode: messages are drawn at fixed positions on their paths. */
  readonly isReducedMotion: boolean;
  /** The names of the nodes to draw. They change as members join or leave the cluster. */
  readonly nodes: readonly string[];
  /** The initial topology, with the nodes' roles. */
  readonly cluster: Roles;
  /** The faulty link directions, keyed by `linkKey`. */
  readonly links: ReadonlyMap<string, LinkState>;
  readonly isChosen: IsChosen;
  readonly protocol?: string | undefined;
  /** The colors of values. Without them everything has one color. */
  readonly values?: ValueColors;
  /** The latest request or reply of each node's client. */
  readonly clients?: ReadonlyMap<string, Client> | undefined;
  readonly majorities: readonly Majority[];
  /** The selected node, or the two ends of the selected link, separated by a comma. */
  readonly selected: string | undefined;
  readonly showsRoutine: boolean;
  /** The nodes and cells to highlight. */
  readonly about?: { readonly nodes: ReadonlySet<string>; readonly cells: ReadonlySet<string> };
  /** Toggles the selection of a node or link. */
  readonly select: (what: string) => void;
  readonly deliver?: (message: HeldMessageView) => void;
  /** The content of the popover that opens next to the selected node or link. */
  readonly children?: ComponentChildren;
}

/** Returns the slots or keys for which two different values are chosen. That can happen only if a rule of Paxos is removed. */
const clashesIn = (nodes: Moment['nodes'], isChosen: IsChosen): ReadonlySet<string> => {
  const chosen = nodes.flatMap(({ cells }) => cells.filter(isChosen).map(({ at, chosen, vote }) => ({ at, text: chosen ?? vote?.text })));
  return new Set(chosen.filter((one) => chosen.some((other) => other.at === one.at && other.text !== one.text)).map(({ at }) => at));
};

/** The SVG diagram of a cluster: its nodes, links and messages in flight. */
export const Picture = (props: Props) => {
  const { moment, time, isReducedMotion, nodes, cluster, links, isChosen, values, selected, showsRoutine, about } = props;
  // The memoized links and cards must call the current handler, which depends on more than they display.
  const latest = useRef(props);
  latest.current = props;
  const select = (what: string): void => latest.current.select(what);
  const { clients, majorities } = props;
  const isNarrow = useMedia(NARROW);
  const size = sizeFor(nodes.length, isNarrow);
  const positions = useMemo(() => placesOf(inCircle(nodes, cluster), size), [nodes.join(), cluster, isNarrow]);
  const positionOf = (node: string): Point => positions.get(node) as Point;
  const pairs = useMemo(() => nodes.flatMap((one, i) => nodes.slice(i + 1).map((other) => [one, other] as const)), [positions]);
  const linkLabels = useMemo(() => pairs.flatMap((ends) => wordsOn(ends, { places: positions, links })), [pairs, links]);
  // In most animation frames only the message markers move, so links and cards are memoized.
  const lines = useMemo(
    () =>
      pairs.map((ends) => (
        <LinkLine
          key={ends.join()}
          ends={ends}
          places={positions}
          links={links}
          isChosen={selected === ends.join()}
          choose={() => select(ends.join())}
        />
      )),
    [pairs, links, selected],
  );
  // A register's value may change, so its nodes may hold different chosen values.
  const clashes = clashesIn(props.protocol === 'register' ? [] : moment.nodes, isChosen);
  const cards = useMemo(
    () =>
      moment.nodes.map((view) => (
        <NodeCard
          key={view.node}
          view={view}
          roles={cluster.roles(view.node)}
          place={positionOf(view.node)}
          isChosen={isChosen}
          values={values}
          client={clients?.get(view.node)}
          clashes={clashes}
          isSelected={selected === view.node}
          showsAll={showsRoutine || about !== undefined}
          isHighlighted={about?.nodes.has(view.node) === true}
          highlightedCells={about?.cells}
          choose={() => select(view.node)}
        />
      )),
    [moment.nodes, positions, selected, about, showsRoutine, clients],
  );
  const flights = moment.flights.filter(({ isRoutine }) => showsRoutine || !isRoutine);
  const marks = marksAt({ flights, waiting: moment.waiting, time, isStill: isReducedMotion, place: positionOf });
  return (
    <div class="picture" style={{ '--ratio': size.width / size.height }}>
      <svg viewBox={`0 0 ${size.width} ${size.height}`} role="img" aria-label="The nodes, their state and the messages in flight">
        <defs>
          <ArrowHeads />
        </defs>
        <MajorityShapes majorities={majorities} place={positionOf} values={values} />
        {lines}
        {/* Messages are drawn beneath the cards, so that their labels never hide a node's text. */}
        <Messages marks={marks} nodes={[...positions.values()]} size={size} words={linkLabels} values={values} deliver={props.deliver} />
        {cards}
      </svg>
      {selected?.split(',').every((node) => positions.has(node)) && (
        <Popover key={selected} close={() => select(selected)}>
          {props.children}
        </Popover>
      )}
    </div>
  );
};
