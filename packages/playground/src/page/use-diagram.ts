import { useCallback, useMemo, useRef } from 'preact/hooks';
import { eraIn } from '../history/ballots.js';
import { clusterOf } from '../history/cluster.js';
import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import { Chosen } from './chosen.js';
import { clientEventsUntil, clientsAt, clientsIn } from './clients.js';
import { linksAt } from './links.js';
import { majoritiesIn } from './majorities.js';
import { PROTOCOLS } from './protocols.js';
import { quorumIn } from './quorum.js';
import { Values } from './values.js';

/** The single-decree protocol, for which the quorum that chose the value is always outlined. */
const SINGLE = 'synod';

/** Keeps the previous cards while a new history of the same cluster is being simulated, so that they stay clickable and keep the focus. */
const useUntilKnown = <Cards extends { readonly views: readonly unknown[] }>({ protocol, nodes }: Scenario, cards: Cards): Cards => {
  const cluster = `${protocol} ${nodes}`;
  const last = useRef({ cluster, cards });
  if (cards.views.length > 0 || last.current.cluster !== cluster) last.current = { cluster, cards };
  return last.current.cards.views.length > 0 ? last.current.cards : cards;
};

/**
 * A hook that returns everything that the diagram shows of a history at one time. Unchanged parts keep their identity, to avoid
 * re-rendering.
 */
export const useDiagram = (scenario: Scenario, recording: Recording, time: number) => {
  const cluster = useMemo(() => clusterOf(scenario), [scenario]);
  const moment = recording.at(time);
  const nodes = useMemo(() => (moment.nodes.length > 0 ? moment.nodes.map(({ node }) => node) : cluster.nodes), [moment.nodes, cluster]);
  const done = scenario.acts.filter(({ at }) => at <= time).length;
  const links = useMemo(() => linksAt(scenario, time), [scenario, done]);
  const values = useMemo(() => new Values(scenario.acts), [scenario]);

  const protocol = PROTOCOLS.find(({ name }) => name === scenario.protocol);
  const members = moment.members?.eras ?? [cluster.playing('acceptor')];
  const quorums = useMemo(
    () => members.map((each) => quorumIn(scenario, each, protocol?.fixedQuorums?.[each.length])),
    [scenario, members.length, protocol],
  );
  const quorumAt = useCallback((ballot: string) => quorums[eraIn(ballot)], [quorums]);
  const chosen = useMemo(() => new Chosen(recording, quorumAt), [recording, quorumAt]);
  const isChosen = chosen.at(time);
  const newest = chosen.newest(time);
  const majorities = useMemo(
    () => majoritiesIn(moment.nodes, newest, scenario.protocol === SINGLE),
    [moment.nodes, newest.length, newest[0], scenario],
  );

  const said = useMemo(() => clientsIn(recording.lines), [recording, recording.lines.length]);
  const heard = clientEventsUntil(said, time).length;
  const clients = useMemo(() => clientsAt(said, time), [said, heard]);
  const cards = useUntilKnown(scenario, { views: moment.nodes, nodes, isChosen, values, clients, majorities });
  const { views, ...others } = cards;
  return {
    /** The props for `Picture`. */
    shown: { ...others, moment: views === moment.nodes ? moment : { ...moment, nodes: views }, time, cluster, links },
    /** All values chosen up to `time`. */
    choices: chosen.until(time),
    /** The current acceptors. */
    acceptors: members.at(-1) ?? [],
    quorum: quorums.at(-1),
    canChange: protocol?.changesMembers && scenario.roles === undefined,
  };
};
