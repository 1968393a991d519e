import type { Act, Scenario } from '../history/scenario.js';
import { linkKey, linksAt } from '../page/link-state.js';

/** Simulated time in ms at which clients propose. By then the nodes have found each other. */
export const PROPOSE_AT_MS = 500;
/** Simulated time in ms, just before `PROPOSE_AT_MS`, at which the faults of the previous round are applied again. */
const FAULTS_AT_MS = 480;
/** Time in ms between the proposals of two concurrent clients. */
const PROPOSAL_GAP_MS = 4;

/** Simulated time in ms after a decision for all nodes to learn it. Then the next round starts. */
export const NEXT_ROUND_DELAY_MS = 60;

const NODES = ['a', 'b', 'c'] as const;
const VALUES = ['tea', 'coffee', 'milk', 'mint', 'water', 'juice'] as const;

/** The faults that the user has injected. They carry over to the next round. */
export interface InjectedFaults {
  readonly down: readonly string[];
  readonly cut: readonly (readonly [from: string, to: string])[];
}

export const injectedFaultsAt = (scenario: Scenario, time: number): InjectedFaults => {
  const links = linksAt(scenario, time);
  const lastOf = (node: string): string | undefined =>
    scenario.acts.findLast((act) => act.at <= time && (act.do === 'kill' || act.do === 'start') && act.node === node)?.do;
  return {
    down: NODES.filter((node) => lastOf(node) === 'kill'),
    cut: NODES.flatMap((from) => NODES.filter((to) => links.get(linkKey(from, to))?.isCut).map((to) => [from, to] as const)),
  };
};

/**
 * True if this round of the welcome challenge is stuck: a majority of nodes is up, but every node that received a client's proposal has
 * crashed since and lost that request.
 */
export const isRoundStuck = (scenario: Scenario, time: number): boolean =>
  injectedFaultsAt(scenario, time).down.length < NODES.length / 2 &&
  scenario.acts.every(
    (proposal, i) =>
      proposal.do !== 'propose' || scenario.acts.slice(i).some((act) => act.do === 'kill' && act.node === proposal.node && act.at <= time),
  );

/** True if the round's outcome is agreement. With a rule removed, a second value may be chosen until the round ends. */
export const isAgreed = ({ without }: Scenario, [first, second]: readonly { readonly at: number }[], time: number): boolean =>
  first !== undefined && second === undefined && (without === undefined || time >= first.at + NEXT_ROUND_DELAY_MS);

/**
 * Returns the scenario of a round: two clients concurrently propose different values at two running nodes. The round number selects the
 * nodes and values.
 */
export const roundOf = (round: number, { down, cut }: InjectedFaults, without: string | undefined): Scenario => {
  const running = NODES.filter((node) => !down.includes(node));
  const proposers = running.length > 0 ? [running[round % running.length], running[(round + 1) % running.length]] : [];
  const proposals = [VALUES[(2 * round) % VALUES.length], VALUES[(2 * round + 1) % VALUES.length]] as [string, string];
  const acts: readonly Act[] = [
    ...down.map((node) => ({ at: FAULTS_AT_MS, do: 'kill', node }) as const),
    ...cut.map(([from, to]) => ({ at: FAULTS_AT_MS, do: 'cut', from, to }) as const),
    ...[...new Set(proposers)].map(
      (node, i) =>
        ({ at: PROPOSE_AT_MS + i * PROPOSAL_GAP_MS, do: 'propose', node: node as string, text: proposals[i] as string }) as const,
    ),
  ];
  return { protocol: 'synod', nodes: NODES.length, seed: 1 + round, ...(without && { without }), acts };
};
