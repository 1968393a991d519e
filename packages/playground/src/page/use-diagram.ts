import { useCallback, useMemo, useRef } from 'preact/hooks';
import { eraIn } from '../history/formatted-ballots.js';
import type { Recording } from '../history/recording.js';
import type { Scenario } from '../history/scenario.js';
import { clusterOf } from '../history/scenario-topology.js';
import { ChosenValueTracker, countedVotesIn } from './chosen-value-tracker.js';
import { clientEventsUntil, clientsAt, clientsIn } from './client-requests.js';
import { linksAt } from './link-state.js';
import { majoritiesIn } from './majorities.js';
import { PROTOCOLS } from './protocols.js';
import { quorumIn } from './scenario-quorums.js';
import { ValueColors } from './value-colors.js';

/** The single-decree protocol, for which the quorum that chose the value is always outlined. */
const SINGLE_DECREE_PROTOCOL = 'synod';

/**
 * A hook that keeps showing the previous node cards until a restarted simulation of the same cluster has produced new ones, so that they
 * stay clickable and keep the focus.
 */
const useUntilKnown = <Cards extends { readonly views: readonly unknown[] }>({ protocol, nodes }: Scenario, cards: Cards): Cards => {
  const cluster = `${protocol} ${nodes}`;
  const last = useRef({ cluster, cards });
  if (cards.views.length > 0 || last.current.cluster !== cluster) last.current = { cluster, cards };
  return last.current.cards.views.length > 0 ? last.current.cards : cards;
};

/**
 * A hook that returns everything that the diagram shows of a simulation run at one time. Unchanged parts keep their identity, to avoid
 * re-rendering.
 */
export const useDiagram = (scenario: Scenario, recording: Recording, time: number) => {
  const cluster = useMemo(() => clusterOf(scenario), [scenario]);
  const moment = recording.at(time);
  const nodes = useMemo(() => (moment.nodes.length > 0 ? moment.nodes.map(({ node }) => node) : cluster.nodes), [moment.nodes, cluster]);
  const pastActCount = scenario.acts.filter(({ at }) => at <= time).length;
  const links = useMemo(() => linksAt(scenario, time), [scenario, pastActCount]);
  const values = useMemo(() => new ValueColors(scenario.acts), [scenario]);

  const protocol = PROTOCOLS.find(({ name }) => name === scenario.protocol);
  const members = moment.members?.eras ?? [cluster.playing('acceptor')];
  const quorums = useMemo(
    () => members.map((each) => quorumIn(scenario, each, protocol?.fixedQuorums?.[each.length])),
    [scenario, members.length, protocol],
  );
  const quorumAt = useCallback((ballot: string) => quorums[eraIn(ballot)], [quorums]);
  const chosen = useMemo(() => new ChosenValueTracker(recording, quorumAt, countedVotesIn(scenario)), [recording, quorumAt]);
  const isChosen = chosen.chosenAt(time);
  const newest = chosen.newestChosen(time);
  const majorities = useMemo(
    () => majoritiesIn(moment.nodes, newest, scenario.protocol === SINGLE_DECREE_PROTOCOL),
    [moment.nodes, newest.length, newest[0], scenario],
  );

  const clientEvents = useMemo(() => clientsIn(recording.lines), [recording, recording.lines.length]);
  const pastEventCount = clientEventsUntil(clientEvents, time).length;
  const clients = useMemo(() => clientsAt(clientEvents, time), [clientEvents, pastEventCount]);
  const cards = useUntilKnown(scenario, { views: moment.nodes, nodes, isChosen, values, clients, majorities });
  const { views, ...others } = cards;
  return {
    /** The props for the cluster diagram component, `Picture`. */
    shown: {
      ...others,
      moment: views === moment.nodes ? moment : { ...moment, nodes: views },
      time,
      cluster,
      links,
      protocol: scenario.protocol,
    },
    choices: chosen.chosenUpTo(time),
    acceptors: members.at(-1) ?? [],
    quorum: quorums.at(-1),
    canChange: protocol?.changesMembers && scenario.roles === undefined,
  };
};
