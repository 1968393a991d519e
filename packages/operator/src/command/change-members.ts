import { setTimeout as sleep } from 'node:timers/promises';
import { changeDone, type MemberChange, mayLose, noMembers } from '../member-words.js';
import { votersOf } from '../voters.js';
import { look } from './cluster/look.js';
import { isBlocked, viewOf } from './cluster/view.js';
import type { Call } from './command.js';
import { interruptible } from './interrupt.js';
import { type Known, knownBy } from './known-members.js';
import type { Place } from './place.js';
import { EXIT, type Exit, isPassing, Problem } from './problem.js';
import { ask, linesOf, refuseError } from './request.js';
import { listed, withCommands } from './words.js';

/** Interval in ms for liveness probes of the contacted node, which sends nothing while a reconfiguration is waiting. */
const LOOK_EVERY = 2_000;
/** Max time in ms to search for another node to fail over to. */
const PATIENCE = 15_000;
/** Interval in ms between attempts to find another node. */
const AGAIN = 500;

/** A requested membership change. */
export interface Wish {
  readonly change: MemberChange;
  readonly nodes: readonly string[];
}

/** A planned reconfiguration, as it is presented to the operator beforehand. */
interface Plan {
  readonly through: Known;
  /** The voters after the change, sorted and comma-separated. */
  readonly voters: string;
  /** The prompt that the operator must confirm, if confirmation is needed. */
  readonly question?: string;
  /** A warning to print if no confirmation is needed. */
  readonly remark?: string;
}

/** Runs a reconfiguration from the command line: asks for confirmation, submits the change, and reports progress until it completes. */
export const changeMembers = async (call: Call, wish: Wish): Promise<Exit> => {
  const { change, nodes } = wish;
  const { values, say } = call;
  const answers = await look(call.places);
  const known = knownBy(answers);
  const { list, leaving } = asked(known, nodes);
  const names = list.map(({ node }) => node);
  const strangers = change === 'add' ? undefined : noMembers(nodes, [...names, ...leaving]);
  if (strangers !== undefined)
    throw new Problem(
      EXIT.wrong,
      `${strangers}. Nothing was changed${change === 'replace' ? '; "synod members add" takes in new nodes' : ''}`,
      'NO_MEMBER',
    );
  for (const { name: group } of viewOf(answers).groups.filter(isBlocked))
    say(values.json ? JSON.stringify({ group, waitsFor: NO_MAJORITY }) : `group ${group}: ${NO_MAJORITY}`);
  const plan = await agreed(call, wish, planOf(known, call, wish));
  const roles = values.roles?.split(',');
  const body = {
    ...(change !== 'change' && { [change]: nodes }),
    ...(roles && { roles: Object.fromEntries(nodes.map((node) => [node, roles])) }),
    // A single-node cluster can grow only with `force`.
    force: values.force === true || (change === 'add' && names.length === 1),
  };
  return interruptible((interrupted) => follow(call, wish, plan, body, interrupted));
};

/**
 * Picks the node to contact: preferably a running one that the change does not affect. A node that is leaving could not report the outcome,
 * and one that is starting makes no changes.
 */
const asked = (known: readonly [Known, ...Known[]], nodes: readonly string[]): Known =>
  known.find(({ node, runs }) => runs && !nodes.includes(node)) ?? known[0];

const planOf = (known: readonly [Known, ...Known[]], { values }: Call, { change, nodes }: Wish): Plan => {
  const through = asked(known, nodes);
  const { before, after } = votersOf(through.list, change, nodes, values.roles?.split(','));
  const loses = after.length > 0 && after.length !== before.length ? mayLose(after) : undefined;
  const isHarmless = (change === 'add' || change === 'change') && after.length >= before.length;
  const voters = [...after].sort().join();
  if (!values.yes && (!isHarmless || values.force))
    return { through, voters, question: [whatItMeans(change, nodes, values.force === true), loses].filter(Boolean).join(' ') };
  return { through, voters, ...(loses !== undefined && after.length < 3 && !values.json && { remark: loses }) };
};

/**
 * Asks for confirmation. If the members change while the prompt is open, the confirmed plan is outdated, so the new plan must be confirmed
 * too.
 */
const agreed = async (call: Call, wish: Wish, first: Plan): Promise<Plan> => {
  let plan = first;
  let shown: string | undefined;
  while (plan.question !== undefined && plan.voters !== shown) {
    await call.confirm(shown === undefined ? plan.question : `Meanwhile the members have changed. ${plan.question}`);
    shown = plan.voters;
    plan = planOf(knownBy(await look(call.places)), call, wish);
  }
  if (plan.remark !== undefined) call.say(plan.remark);
  return plan;
};

const NO_MAJORITY =
  'nothing can be decided now, so the change waits until a majority of the voting nodes answers: start them. If their disks are lost for good, "synod recover" says what to do';

/** Submits the change and reports its progress until it completes. Fails over to another node if the contacted one goes away. */
const follow = async (call: Call, wish: Wish, agreedTo: Plan, body: object, interrupted: AbortSignal): Promise<Exit> => {
  const { values, say } = call;
  const told = new Set<string>();
  let plan = agreedTo;
  for (;;) {
    const { place } = plan.through;
    const isDone = await followAt(call, place, body, told, interrupted);
    if (isDone) {
      if (!values.json) say(changeDone(wish.change, wish.nodes));
      return EXIT.well;
    }
    if (interrupted.aborted) throw new Problem(EXIT.wrong, GOES_ON, 'INTERRUPTED');
    const known = await others(call, place, wish, interrupted);
    if (interrupted.aborted) throw new Problem(EXIT.wrong, GOES_ON, 'INTERRUPTED');
    const next = planOf(known, call, wish);
    // Resubmitting the same change reports its progress. If the resulting voters differ, it is a different change and needs confirmation.
    plan = next.voters === plan.voters ? next : await agreed(call, wish, next);
    const { node } = plan.through;
    if (values.json) say(JSON.stringify({ gone: place.text, through: node }));
    else say(`the node at ${place.text} does not answer any more; going on through ${node}`);
  }
};

/**
 * Follows the change through one node. Returns true if it completed, or false if the node went away. Throws `Problem` if the node refuses
 * the change.
 */
const followAt = async (
  { token, values, say }: Call,
  place: Place,
  body: object,
  told: Set<string>,
  interrupted: AbortSignal,
): Promise<boolean> => {
  const gone = new AbortController();
  const signal = AbortSignal.any([interrupted, gone.signal]);
  const watch = setInterval(() => {
    ask(place, '/livez', { signal }).then(
      (answer) => answer.resume(),
      () => gone.abort(),
    );
  }, LOOK_EVERY);
  try {
    for await (const line of linesOf(place, await ask(place, '/members', { method: 'POST', body, token, signal }))) {
      refuseError(line);
      const { group, waitsFor, done } = line as { readonly group?: string; readonly waitsFor?: string; readonly done?: true };
      const text = `${group} ${waitsFor}`;
      if (values.json) say(JSON.stringify(line));
      else if (waitsFor !== undefined && !told.has(text)) say(`group ${group}: ${withCommands(waitsFor)}`);
      told.add(text);
      if (done === true) return true;
    }
  } catch (error) {
    if (error instanceof Problem && !isPassing(error) && !signal.aborted) throw error;
  } finally {
    clearInterval(watch);
    gone.abort();
  }
  return false;
};

/** Polls until a running node responds, and returns all responding nodes. Throws `Problem` on timeout. */
const others = async ({ places }: Call, { text }: Place, { nodes }: Wish, signal: AbortSignal): Promise<readonly [Known, ...Known[]]> => {
  const end = performance.now() + PATIENCE;
  for (;;) {
    const known = await look(places, signal).then(knownBy, (error): undefined => {
      if (!(error instanceof Problem)) throw error;
    });
    if (known !== undefined && asked(known, nodes).runs) return known;
    if (signal.aborted || performance.now() > end)
      throw new Problem(
        EXIT.wrong,
        `the node at ${text} is gone, and no other answers${places.length === 1 ? ' at the one address that was given (--at HOST:PORT,HOST:PORT names several)' : ''}; a change that has begun goes on: ask for the same again once a node answers`,
        'NODE_GONE',
      );
    await sleep(AGAIN, undefined, { signal }).catch(() => undefined);
  }
};

/**
 * The message shown after an interrupt. Each group tries for 10 minutes, like the node's `changeMembers`, and completes a change that is in
 * its log by then. The remaining groups are asked only after that group is done.
 */
const GOES_ON =
  'interrupted, and the change goes on without this command, in the group that was told last; if it cannot begin within 10 minutes, it is given up. "synod members" shows what has become of it. Give the same command again to wait for its end, and to change the groups that come after it';

const whatItMeans = (change: MemberChange, nodes: readonly string[], force: boolean): string => {
  const who = listed(nodes);
  const means = {
    add: `${who} will take part.`,
    change: `${who} will play other roles.`,
    remove: `${who} will have no vote any more, and the others must decide without.`,
    replace: `${who} will take part with the data of now; former data never vote again.`,
  }[change];
  return force ? `${means} By force: if newcomers are then lost before the change is done, the members can never be changed again.` : means;
};
