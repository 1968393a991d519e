import type { BuiltInEventName } from '@synod/core';
import type { Flight } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { formatList } from '../page/format-list.js';
import type { SavedRecording } from '../saved/format.js';
import { Recorder } from '../saved/recorder.js';
import { clockText } from '../viewer/clock-text.js';
import { flightsIn } from './inferred-messages.js';
import { violationIn } from './invariant-check.js';
import { leadershipReportsIn } from './leadership-reports.js';
import { isTextEvent, type MergedTraces, mergeTraces } from './merge-traces.js';
import type { Trace } from './parse-traces.js';
import { readingOf } from './protocol-display.js';

/** Converts the traces of real nodes to the recording format that simulations use. Throws a human-readable error. */
export const recordingOfTraces = (given: readonly Trace[]): SavedRecording => {
  const all = mergeTraces(given);
  const group = groupIn(all);
  const events = all.events.filter((event) => event.group === group || (isTextEvent(event) && event.group === undefined));
  const protocol = protocolOf(all, group);
  const { nodes, roles } = clusterIn(all, group, nodesIn(all, group));
  const recorder = new Recorder({ protocol, nodes, roles, seed: 0 }, new Map(), readingOf(protocol, events));
  const end = Math.max(0, ...all.traces.map(({ clock }) => clock.time - all.begun), events.at(-1)?.at ?? 0);
  feedRecorder(recorder, events, restartsIn(all, nodes), flightsIn(events));
  const saved = recorder.end(end, violationIn(protocol, nodes, events));
  const recorded = new Set(all.traces.map(({ node }) => node));
  const unrecorded = nodes.filter((node) => !recorded.has(node));
  const hasOtherGroups = all.traces.some(({ groups }) => Object.keys(groups).some((name) => name !== group));
  const findings = [
    ...(hasOtherGroups ? [`Only group ${group} is shown.`] : []),
    ...(unrecorded.length > 0 ? [`There is no trace of ${formatList(unrecorded)}.`] : []),
    ...clockShifts(all),
    ...saveReasons(all),
    ...leadershipReportsIn(events, (at) => clockText(all.begun + at)),
  ];
  return { ...saved, views: datedViews(saved, all.begun), begun: all.begun, findings };
};

/** Returns synthetic events that give every node a card, and clear a node's volatile state where the trace of a new process starts. */
const restartsIn = ({ traces, begun }: MergedTraces, nodes: readonly string[]): readonly TracedEvent[] =>
  [
    ...nodes.map((node) => ({ at: 0, node })),
    ...traces.map(({ node, events, clock }) => ({ at: (events[0]?.at ?? clock.time) - begun, node })),
  ]
    .sort((a, b) => a.at - b.at)
    .flatMap((start) => ['crash', 'boot'].map((event) => ({ ...start, event })));

const clockShifts = ({ traces, offsets }: MergedTraces): readonly string[] =>
  traces.flatMap(({ node }, i) => {
    const ms = Math.round(-(offsets[i] as number));
    return ms === 0 ? [] : `The events of ${node} are shown ${ms} ms earlier than its clock recorded, so that they precede their effects.`;
  });

const NO_STATE = 'no state recorded';

/** Dates each state of a node, since a trace cannot show what the node did later, or whether it was still up. */
const datedViews = ({ views, from }: SavedRecording, begun: number): SavedRecording['views'] =>
  views.map((view) => {
    const time = clockText(begun + view.at);
    // Only synthetic restarts and a node's first view set `state`. The first view summarizes any events that were dropped.
    if (view.state === undefined) return { ...view, asOf: `as of ${time}` };
    const isSummary = view.at === from && (view.promised ?? view.cells) !== undefined;
    return { ...view, idle: NO_STATE, down: NO_STATE, ...(isSummary && { asOf: `before ${time}` }) };
  });

/** Selects the group to display: the one with the most events, since a program may have many. */
const groupIn = ({ traces, events }: MergedTraces): string => {
  const counts = new Map<string, number>();
  for (const { group } of events) if (group !== undefined && !group.startsWith('@')) counts.set(group, (counts.get(group) ?? 0) + 1);
  const [busiest] = [...counts].sort(([, a], [, b]) => b - a)[0] ?? [];
  const found = busiest ?? traces.flatMap(({ groups }) => Object.keys(groups))[0];
  if (found === undefined) throw new Error('These nodes have no group, so their traces contain nothing to display.');
  return found;
};

const protocolOf = ({ traces }: MergedTraces, group: string): string =>
  traces.flatMap(({ groups }) => groups[group]?.protocol?.replace(/\/\d+$/, '') ?? [])[0] ?? 'unknown protocol';

const nodesIn = ({ traces, events }: MergedTraces, group: string): readonly string[] => {
  const named = traces.flatMap(({ node, groups }) => [node, ...(groups[group]?.members ?? [])]);
  // EPaxos numbers its instances by member, and has one dependency for each, so their names need the exact list.
  const dependencies = events.find((event) => event.group === group && Array.isArray(event.dependencies))?.dependencies;
  const nodes = [named, traces.flatMap(({ voters = [] }) => voters)]
    .map((names) => [...new Set(names)].sort())
    .find(({ length }) => !Array.isArray(dependencies) || length === dependencies.length);
  if (nodes === undefined)
    throw new Error(`These traces do not name the members of group ${group}. Open the traces of exactly its members.`);
  return nodes;
};

const clusterIn = ({ traces }: MergedTraces, group: string, nodes: readonly string[]): Pick<SavedRecording, 'nodes' | 'roles'> => {
  const rolesOf = (node: string): readonly string[] | undefined =>
    traces.findLast((trace) => trace.node === node && trace.groups[group] !== undefined)?.groups[group]?.roles;
  const all = new Set(nodes.flatMap((node) => rolesOf(node) ?? []));
  const abbreviate = (roles: readonly string[] = [...all]): readonly string[] => (roles.length === all.size ? ['*'] : roles);
  return { nodes, roles: Object.fromEntries(nodes.map((node) => [node, abbreviate(rolesOf(node))])) };
};

/** A node keeps recording while it saves a trace, so events can follow the time in the header. */
const endOf = ({ clock, events }: Trace): number => Math.max(clock.time, events.at(-1)?.at ?? 0);

const saveReasons = ({ given }: MergedTraces): readonly string[] => [
  ...new Set(
    given.flatMap((trace) => (trace.why === undefined ? [] : `A trace of ${trace.node} ends at ${clockText(endOf(trace))}: ${trace.why}`)),
  ),
];

/** Names of node events (from `node.events$`) that get no transcript line, because a protocol trace event already reports the same fact. */
const DUPLICATE_EVENTS: readonly BuiltInEventName[] = ['leading'];

/**
 * Time in ms within which repeats of an `ignore` event (a node ignored the same kind of message for the same reason) are omitted from the
 * recording.
 */
const REPEAT_WINDOW_MS = 1_000;

/**
 * Passes the traced `events` to the recorder, interleaved by time with the inferred node `states` and messages (`flights`). The inferred
 * ones appear in the diagram but not in the transcript.
 */
const feedRecorder = (
  recorder: Recorder,
  events: readonly TracedEvent[],
  states: readonly TracedEvent[],
  flights: readonly Flight[],
): void => {
  let [position, nextState, nextFlight] = [0, 0, 0];
  const ignored = new Map<string, number>();
  for (const event of events) {
    const { at, node } = event;
    if (event.event === 'ignore') {
      const key = `${node} ${event.role} ${event.message} ${event.reason}`;
      const last = ignored.get(key) ?? Number.NEGATIVE_INFINITY;
      ignored.set(key, at);
      if (at - last < REPEAT_WINDOW_MS) continue;
    }
    for (let state = states[nextState]; state !== undefined && state.at <= at; state = states[++nextState]) recorder.applyToView(state);
    for (let flight = flights[nextFlight]; flight !== undefined && flight.leaves <= at; flight = flights[++nextFlight])
      recorder.depart(flight);
    if (isTextEvent(event)) {
      if (event.of === 'stepped down' || event.of === 'following') recorder.applyToView({ at, node, event: 'steps down' });
      if (!DUPLICATE_EVENTS.includes(event.of)) recorder.addLine(at, `${node.padEnd(10)}  ${event.text}`);
      continue;
    }
    recorder.tell(event);
    if (event.event !== 'vote' && event.event !== 'promise') continue;
    // Traces do not record when a vote or promise became durable, so assume that it was immediately.
    recorder.applyToView({ at, node, event: 'persist', position } as TracedEvent);
    recorder.applyToView({ at, node, event: 'durable', below: ++position } as TracedEvent);
  }
  for (const state of states.slice(nextState)) recorder.applyToView(state);
};
