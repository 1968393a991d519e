import type { ComponentChildren } from 'preact';
import { useMemo } from 'preact/hooks';
import type { WaitingView } from '../history/held-messages.js';
import { inCircle, type Roles } from '../history/in-circle.js';
import type { Moment } from '../history/recording.js';
import type { IsChosen } from './chosen.js';
import type { Client } from './clients.js';
import { ArrowHeads, LinkLine, wordsOn } from './link-line.js';
import type { LinkState } from './links.js';
import type { Majority } from './majorities.js';
import { MajorityShapes } from './majority-shapes.js';
import { marksAt } from './marks.js';
import { Messages } from './messages.js';
import { NodeCard } from './node-card.js';
import { NARROW, type Point, placesOf, sizeFor } from './places.js';
import { Popover } from './popover.js';
import { useMedia } from './use-media.js';
import type { Values } from './values.js';

interface Props {
  readonly moment: Moment;
  readonly time: number;
  /** True in reduced-motion mode: messages are drawn at fixed positions on their paths. */
  readonly isStill?: boolean;
  /** The nodes that are currently present. */
  readonly nodes: readonly string[];
  /** The initial topology, with the nodes' roles. */
  readonly cluster: Roles;
  /** The faulty link directions, keyed by `linkKey`. */
  readonly links: ReadonlyMap<string, LinkState>;
  readonly isChosen?: IsChosen;
  /** The colors of values. Without them everything has one color. */
  readonly values?: Values;
  /** The latest request or reply of each node's client. */
  readonly clients?: ReadonlyMap<string, Client> | undefined;
  readonly majorities?: readonly Majority[] | undefined;
  /** The selected node, or the two ends of the selected link, separated by a comma. */
  readonly selected: string | undefined;
  readonly showsRoutine: boolean;
  /** The nodes and cells to highlight. */
  readonly about?: { readonly nodes: ReadonlySet<string>; readonly cells: ReadonlySet<string> };
  /** Toggles the selection of a node or link. */
  readonly select: (what: string) => void;
  /** Delivers a held message. */
  readonly deliver?: (message: WaitingView) => void;
  /** The content of the popover next to the selection. */
  readonly children?: ComponentChildren;
}

const NOTHING: IsChosen = () => false;
const NONE: readonly Majority[] = [];

/** Returns the cells in which two different values are chosen. With all rules in effect there are none. */
const clashesIn = (nodes: Moment['nodes'], isChosen: IsChosen): ReadonlySet<string> => {
  const chosen = nodes.flatMap(({ cells }) => cells.filter(isChosen).map(({ at, chosen, vote }) => ({ at, text: chosen ?? vote?.text })));
  return new Set(chosen.filter((one) => chosen.some((other) => other.at === one.at && other.text !== one.text)).map(({ at }) => at));
};

/** The SVG diagram of a cluster: its nodes, links and messages in flight. */
export const Picture = (props: Props) => {
  const { moment, time, isStill = false, nodes, cluster, links, isChosen = NOTHING, values, selected, showsRoutine, about, select } = props;
  const { clients, majorities = NONE } = props;
  const isNarrow = useMedia(NARROW);
  const size = sizeFor(nodes.length, isNarrow);
  const places = useMemo(() => placesOf(inCircle(nodes, cluster), size), [nodes.join(), cluster, isNarrow]);
  const place = (node: string): Point => places.get(node) as Point;
  const pairs = useMemo(() => nodes.flatMap((one, i) => nodes.slice(i + 1).map((other) => [one, other] as const)), [places]);
  const words = useMemo(() => pairs.flatMap((ends) => wordsOn(ends, { places, links })), [pairs, links]);
  // In most animation frames only the message markers move, so links and cards are memoized.
  const lines = useMemo(
    () =>
      pairs.map((ends) => (
        <LinkLine
          key={ends.join()}
          ends={ends}
          places={places}
          links={links}
          isChosen={selected === ends.join()}
          choose={() => select(ends.join())}
        />
      )),
    [pairs, links, selected],
  );
  const clashes = clashesIn(moment.nodes, isChosen);
  const cards = useMemo(
    () =>
      moment.nodes.map((view) => (
        <NodeCard
          key={view.node}
          view={view}
          roles={cluster.roles(view.node)}
          place={place(view.node)}
          isChosen={isChosen}
          values={values}
          client={clients?.get(view.node)}
          clashes={clashes}
          isSelected={selected === view.node}
          showsAll={showsRoutine || about !== undefined}
          isAbout={about?.nodes.has(view.node)}
          cellsAbout={about?.cells}
          choose={() => select(view.node)}
        />
      )),
    [moment.nodes, places, selected, about, showsRoutine, clients],
  );
  const flights = moment.flights.filter(({ isRoutine }) => showsRoutine || !isRoutine);
  const marks = marksAt({ flights, waiting: moment.waiting, time, isStill, place });
  const ends = selected?.split(',').map((node) => places.get(node)) ?? [];
  return (
    <div class="picture" style={{ '--ratio': size.width / size.height }}>
      <svg viewBox={`0 0 ${size.width} ${size.height}`} role="img" aria-label="The nodes, their state and the messages in flight">
        <defs>
          <ArrowHeads />
        </defs>
        <MajorityShapes majorities={majorities} place={place} values={values} />
        {lines}
        {/* Messages are drawn beneath the cards, so that their labels never hide a node's text. */}
        <Messages marks={marks} nodes={[...places.values()]} size={size} words={words} values={values} deliver={props.deliver} />
        {cards}
      </svg>
      {ends.every((end) => end !== undefined) && ends.length > 0 && (
        <Popover key={selected} ends={ends as Point[]} size={size} isNarrow={isNarrow} close={() => selected && select(selected)}>
          {props.children}
        </Popover>
      )}
    </div>
  );
};
