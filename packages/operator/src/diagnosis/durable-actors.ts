import { counted, countText, formatList, spanText } from '../text/format.js';
import { type ActorStatus, actorReportsOf, type NodeActors } from '../view/actor-status.js';
import type { Check, Finding } from './finding.js';

/** The growth of the inboxes in one minute from which a backlog counts as growing. */
const MIN_GROWTH_MESSAGES = 100;
/** The size from which a backlog that does not grow is worth a note. */
const LARGE_BACKLOG_MESSAGES = 1000;

type GroupFinding = Pick<Finding, 'code' | 'weight' | 'text' | 'advice'> & Partial<Finding>;

function* storeFindings(group: string, status: ActorStatus): Generator<GroupFinding> {
  const { deadLetters, messages, waitingForRoom = 0, failingMessages = 0, backlogGrowth = 0 } = status;
  if (waitingForRoom > 0)
    yield {
      code: 'ACTOR_STORE_FULL',
      weight: 'work fails',
      text: `Group ${group} has reached maxStoredBytes, and has ${counted(waitingForRoom, 'message')} waiting for room.`,
      advice: 'Delete actors, trim histories, or raise maxStoredBytes on every node. The messages then continue by themselves.',
    };
  if (deadLetters > 0)
    yield {
      code: 'DEAD_LETTERS',
      weight: 'work fails',
      text: `Group ${group} has ${counted(deadLetters, 'dead letter')}: work of durable actors that has used up its attempts.`,
      advice: 'Run "synod actors dead-letters" to see the errors. Fix their cause, and then retry or discard the dead letters.',
    };
  if (backlogGrowth >= MIN_GROWTH_MESSAGES)
    yield {
      code: 'GROWING_BACKLOG',
      weight: 'slow',
      text: `The inboxes of group ${group} hold ${counted(messages, 'message')}, ${countText(backlogGrowth)} more than a minute ago.`,
      advice:
        'Run "synod actors" to see the oldest. Fix failing or slow methods, spread the work over more actors, or raise maxConcurrency.',
    };
  else if (messages >= LARGE_BACKLOG_MESSAGES)
    yield {
      code: 'LARGE_BACKLOG',
      weight: 'note',
      text: `The inboxes of group ${group} hold a backlog of ${counted(messages, 'message')}.`,
      advice: 'Run "synod actors" to see the oldest.',
    };
  if (failingMessages > 0)
    yield {
      code: 'FAILING_MESSAGES',
      weight: 'note',
      text: `Group ${group} is retrying ${counted(failingMessages, 'failed message')}. A failed message holds back the later ones of its sender.`,
      advice: 'Run "synod actors" to see the errors. "synod actors retry" and "synod actors discard" end the wait.',
    };
}

function* hostFindings(group: string, reports: readonly NodeActors[]): Generator<GroupFinding> {
  const damaged = reports.filter(({ damagedFiles }) => damagedFiles).map(({ node }) => node);
  if (damaged.length > 0)
    yield {
      code: 'DAMAGED_ACTOR_FILE',
      weight: 'work fails',
      text: `The file of group ${group} has a damaged record on ${formatList(damaged)}. Such a node serves the other actors, but cannot supply a copy.`,
      advice:
        'It replaces the file by itself, given an intact replica and room for a second file. Its log names the actor. Delete no file. If no replica is intact, restore a backup.',
      short: 'damaged file',
      nodes: damaged,
    };
  for (const { node, stuckTurns = 0, longestTurnMs = 0 } of reports)
    if (stuckTurns > 0)
      yield {
        code: 'STUCK_TURNS',
        weight: 'slow',
        text: `Node ${node} has ${counted(stuckTurns, 'stuck turn')} in group ${group}, the oldest running for ${spanText(longestTurnMs)}. A turn blocks its actor until it ends or reaches turnTimeout.`,
        advice: 'Run "synod actors" to see the actors and methods. Give their requests a timeout, or move long work into a task.',
        short: 'stuck turns',
        nodes: [node],
      };
  if (!reports.some(({ storeVersion }) => storeVersion === 1) || reports.some(({ storeVersion = 1 }) => storeVersion > 1)) return;
  yield {
    code: 'OLDER_PROGRAMS',
    weight: 'note',
    text: `The actor store of group ${group} has not switched to version 2, so histories, callbacks and tasks are unavailable, and operators cannot change pending messages.`,
    advice: 'It switches within seconds once all members are up.',
  };
}

/** Reports durable actors that make no progress. The status is public, so it names no actor. */
export const actorProblems: Check = ({ groups }) =>
  groups.flatMap((group) => {
    const reports = actorReportsOf(group);
    const [newest] = reports;
    const findings = newest === undefined ? [] : [...storeFindings(group.name, newest), ...hostFindings(group.name, reports)];
    const needsGroup = findings.length > 0 && groups.some((other) => other !== group && actorReportsOf(other).length > 0);
    const complete = (advice: string): string => (needsGroup ? advice.replace(/"synod actors[^"]*/g, `$& --group ${group.name}`) : advice);
    return findings.map(
      (finding): Finding => ({ short: '', nodes: [], groups: [group.name], ...finding, advice: complete(finding.advice) }),
    );
  });
