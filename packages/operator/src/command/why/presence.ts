import { silentText } from '../cluster/silent.js';
import { hasJustGoneOn, isBeginning, isBlocked, isHanging, isThere, type SeenNode, type View } from '../cluster/view.js';
import { countText, groupsText, listed, msText, NOTHING_LISTENS, sentence, withCommands } from '../words.js';
import { type Check, type Finding, together } from './finding.js';
import { beginsFirst } from './obstacle.js';
import { hasRunOut, LOOK_AT_CERTIFICATES } from './told.js';
import { cannotMeet } from './transports.js';

/** Reports members that no node can reach. Members with the same symptoms share one finding. */
export const away: Check = (view) => {
  const known = view.nodes
    .filter((node) => !isThere(node) && !node.hangs && node.missedBy.length > 0)
    .map(({ name, missedBy }): [string, string] => {
      const whys = [...new Set(whysOf(missedBy).map((why) => (why.startsWith(NOBODY) ? NOBODY : why)))];
      return [name, JSON.stringify([missedBy.map(({ node }) => node), whys, refusedIn(view, name, 'old data'), aloneIn(view, name)])];
    });
  return [...together(known)].map(([key, names]) => {
    const [by, whys, hadOldData, alone] = JSON.parse(key) as [string[], string[], boolean, string | null];
    const groups = view.groups.filter(({ members }) => names.some((name) => members.includes(name))).map(({ name }) => name);
    const away = view.nodes.filter((node) => !isThere(node));
    const isMajority = 2 * away.length >= view.nodes.length;
    const places = view.nodes.filter(({ name }) => names.includes(name)).flatMap(({ missedBy }) => whysOf(missedBy));
    const silent = new Set(places.filter((why) => why.startsWith(NOBODY)).map((why) => why.slice(NOBODY.length)));
    const reasons = whys.map((why) => (why === NOBODY ? NOBODY + listed([...silent]) : why));
    const found = awayNodes(
      names,
      `${listed(by)}${reasons.length > 0 ? `: ${listed(reasons)}` : ''}`,
      hadOldData,
      groups,
      isMajority && away.length === names.length ? LOST_MAJORITY : isMajority || view.groups.some(isBlocked) ? START_THEM : undefined,
      canReplace(view),
      view.silent.some(isHanging),
    );
    if (beginsFirst(view))
      return { ...found, advice: `Start ${names.length === 1 ? 'it' : 'them'}; if that fails, the node's own log says why.` };
    if (alone !== null) return executedAlone(found, alone);
    const [advice] = hadOldData ? [] : whys.flatMap((why) => adviceFor(why) ?? []);
    return { ...found, ...(advice !== undefined && { advice }) };
  });
};

/**
 * Returns the slots and group in which node `name` diverged from a responding node, or null. A node that diverges from the majority stops
 * itself.
 */
const aloneIn = ({ groups }: View, name: string): string | null => {
  for (const group of groups)
    for (const { alone } of group.told.values()) {
      const slots = (alone as Readonly<Record<string, string>> | undefined)?.[name];
      if (slots !== undefined) return `${slots} of group ${group.name}`;
    }
  return null;
};

const executedAlone = (found: Finding, where: string): Finding => ({
  ...found,
  code: 'ANSWERED_ALONE',
  text: `${found.text} It had executed ${where} otherwise than others, so it stopped, as it must.`,
  advice: `Its own log says where its state differs, and what has changed it. Usually its program has other rules than that of the others, a query changes what it reads, or "apply" uses a clock or chance. Correct that. Its state may be wrong: start it with an empty directory, and run "synod members replace ${found.nodes.join(' ')}".`,
  short: 'executed something else, and stopped',
});

/** The prefix with which a transport reports that an address does not respond. */
const NOBODY = 'nobody answers at ';

const whysOf = (missedBy: SeenNode['missedBy']): readonly string[] => missedBy.flatMap(({ why }) => why ?? []);

/** True if an unreachable node's address accepts connections, so that starting the node would not help. */
export const somebodyAnswers = (missedBy: SeenNode['missedBy']): boolean => missedBy.some(({ why }) => adviceFor(why) !== undefined);

/** Returns advice for the case that an address accepts connections, but the peer there is not accepted as the expected node. */
const adviceFor = (why = ''): string | undefined =>
  why.includes('of another cluster')
    ? 'A node of another cluster runs at that address. Correct the address where it is wrong; or stop that node, and start the right one there.'
    : why.includes('another program is there')
      ? 'Something else than a node of this cluster runs at that address, or a node with another transport. Correct the address, or start that node with the transport of the others.'
      : why.startsWith('no trust') || why.includes('does not use TLS')
        ? LOOK_AT_CERTIFICATES
        : undefined;

/** True if the cluster can replace members. Groups without a log keep their initial members. */
const canReplace = ({ groups }: View): boolean =>
  groups.some(({ told }) => [...told.values()].some(({ members }) => members !== undefined));

/** Advice for when no majority is available, which a membership change requires. */
const START_THEM =
  'start the other nodes first: without a majority nothing can be replaced. If their disks are lost, too, "synod recover" says what to do';

/** Advice for when all other nodes are already running, and are still not a majority. */
const LOST_MAJORITY = 'so is a majority: "synod recover" says what to do then';

const STAYS_OUT = 'If its data are lost for good, it serves callers and never votes again: these groups keep their members.';

const awayNodes = (
  nodes: readonly string[],
  by: string,
  hadOldData: boolean,
  groups: readonly string[],
  /** The advice for lost data if no majority is left to replace the nodes; otherwise undefined. */
  withoutMajority: string | undefined,
  mayReplace: boolean,
  mayRun: boolean,
): Finding => {
  const isOne = nodes.length === 1;
  const text = `${isOne ? 'Node' : 'Nodes'} ${listed(nodes)} ${isOne ? 'does' : 'do'} not answer ${by}.`;
  const replace = `"synod members replace ${nodes.join(' ')}"`;
  const lost = withoutMajority ?? `start it with an empty directory, and run ${replace}`;
  if (hadOldData)
    return {
      code: 'OLD_DATA',
      weight: 'may soon',
      text: `${text} When started last, it had an old copy of its data, without what it has promised since; so it stopped, as it must.`,
      advice: `Bring back the newest data, and start it. If they are lost, ${lost}.`,
      short: 'had old data, and stopped',
      nodes,
      groups,
    };
  return {
    code: 'AWAY',
    weight: 'may soon',
    text,
    advice: `Start ${mayRun ? (isOne ? 'it, unless it runs' : 'those that do not run') : isOne ? 'it' : 'them'}; if that fails, the node's own log says why. ${withoutMajority ? 'If so many disks are lost for good that no majority is left, "synod recover" says what to do then.' : mayReplace ? `If the machine is lost, start ${isOne ? 'a node of the same name' : 'nodes of the same names'} elsewhere with an empty directory, and run ${replace}. Of another name, take the new one in by "synod members add", and then remove ${listed(nodes)}.` : STAYS_OUT}`,
    short: 'away',
    nodes,
    groups,
  };
};

/** True if a responding acceptor refuses the data of node `name` for the reason `why`. */
const refusedIn = ({ groups }: View, name: string, why: string): boolean =>
  groups.some(({ told }) =>
    [...told.values()].some(({ refuses }) => (refuses as Readonly<Record<string, string>> | undefined)?.[name] === why),
  );

/** Returns the peers that cannot reach a running node, although both sides have had time to connect. */
export const missedBy = (node: SeenNode, nodes: readonly SeenNode[]): SeenNode['missedBy'] => {
  if (!isThere(node) || node.hangs || isBeginning(node) || (node.status !== undefined && node.status.state !== 'running')) return [];
  const beginning = nodes.filter(isBeginning).map(({ name }) => name);
  return node.missedBy.filter(({ node: other }) => !beginning.includes(other));
};

/** Reports network partitions: pairs of running nodes of which one cannot reach the other. */
export const cutOff: Check = ({ nodes }) =>
  nodes
    .map((node) => ({ ...node, missedBy: missedBy(node, nodes).filter((other) => !cannotMeet(nodes, node.name, other.node)) }))
    .filter((node) => node.missedBy.length > 0)
    .map(({ name, status, missedBy, heardBy }) => {
      const whys = [...new Set(missedBy.flatMap(({ why }) => why ?? []))];
      const by = missedBy.map(({ node }) => node);
      const ranOut = nodes.filter((node) => [name, ...by].includes(node.name) && hasRunOut(node)).map((node) => node.name);
      return {
        code: 'CUT_OFF',
        weight: 'may soon',
        text: `${listed(by)} cannot reach ${name}, which ${[...(status ? ['runs'] : []), ...(heardBy.length > 0 ? [`is heard by ${listed(heardBy)}`] : [])].join(' and ')}${whys.length > 0 ? `: ${listed(whys)}` : ''}.`,
        advice:
          ranOut.length > 0
            ? `Give ${listed(ranOut)} a new certificate first: with one that has run out no new connection comes about.`
            : whys.some((why) => why.startsWith('no trust'))
              ? LOOK_AT_CERTIFICATES
              : `If that lasts for more than a few seconds, look whether ${name} runs, at the network and the firewalls between them, and at the address that ${listed(by)} ${by.length === 1 ? 'has' : 'have'} for ${name}.`,
        short: `not heard by ${listed(by)}`,
        nodes: [name],
      };
    });

/** Reports running nodes that have no vote. */
export const withoutVote: Check = ({ nodes, groups, ...view }) => [
  ...[
    ...together(
      groups.flatMap(({ name, told }) =>
        [...told].flatMap(([node, { noVote }]): [string, string][] =>
          noVote === undefined ? [] : [[name, JSON.stringify([node, noVote])]],
        ),
      ),
    ),
  ].map(([key, names]): Finding => {
    const [node, why] = JSON.parse(key) as [string, string];
    // Any other reason for having no vote is a deliberate configuration.
    const hasLostData = why.includes('other data');
    const isStuck = groups.some((group) => names.includes(group.name) && isBlocked(group));
    const known = isStuck ? why.replace(/: node\.members\.change.*/, '') : why;
    const replace = isStuck ? START_THEM : `run "synod members replace ${node}"`;
    return {
      code: 'NO_VOTE',
      weight: hasLostData ? 'may soon' : 'note',
      text: `Node ${node} has no vote in ${groupsText(names)}. ${sentence(withCommands(known))}`,
      advice: hasLostData
        ? `If its former data are still there, start it with them. ${canReplace({ nodes, groups, ...view }) ? `If they are lost for good, ${replace}.` : STAYS_OUT}`
        : 'If that is what you want, there is nothing to do.',
      short: 'no vote',
      nodes: [node],
      groups: names,
    };
  }),
];

/** Reports nodes whose admin port responds, but which are not serving yet or have stopped serving. */
export const notRunning: Check = ({ nodes, groups }) =>
  nodes.flatMap((node): Finding[] => {
    const { name, status, missedBy } = node;
    if (status === undefined) return [];
    const { state } = status;
    const found = { code: 'NOT_RUNNING', weight: 'may soon', nodes: [name] } as const;
    if (state !== 'running' && state !== 'starting')
      return [{ ...found, text: `Node ${name} has ${state}.`, advice: 'Its own log says why. Start it again.', short: state }];
    const wait = { ...found, advice: 'Wait for it; its own log says what it waits for.', short: 'starting' };
    if (state === 'starting') return [{ ...wait, text: `Node ${name} is starting: it reads its data, or looks for its cluster.` }];
    const isAlone =
      missedBy.length > 0 || groups.some(({ leader, told }) => leader !== undefined && told.get(name)?.obstacle !== undefined);
    if (hasJustGoneOn(node) && isAlone)
      return [
        {
          ...{ code: 'STOOD_STILL', weight: 'note', nodes: [name], short: 'has just gone on' },
          text: `Node ${name} stood still for ${msText(status.lately.stoodStill ?? 0)}, has just gone on, and is about to find the others.`,
          advice: 'If nobody suspended it, nor its machine, that had too much to do.',
        },
      ];
    return isBeginning(node) && isAlone ? [{ ...wait, text: `Node ${name} has just started, and is about to find the others.` }] : [];
  });

/** Max lag in log entries that is not reported. */
const FAR = 10_000;

/** Reports nodes that lag behind the others in executing the log. */
export const behind: Check = (view) => {
  const most = new Map<string, { readonly group: string; readonly entries: number }>();
  const told = fetching(view);
  for (const { name, behind: of } of view.groups)
    for (const [node, entries] of of)
      if (entries > (most.get(node)?.entries ?? FAR) && !told.some(({ nodes }) => nodes.includes(node)))
        most.set(node, { group: name, entries });
  return [
    ...told,
    ...[...most].map(([node, { group, entries }]) => ({
      code: 'BEHIND',
      weight: 'slow' as const,
      text: `Node ${node} is ${countText(entries)} entries behind in group ${group}: what is read there with "stale" is old, and if others fail it must catch up first.`,
      advice: `Look again in a minute. If it does not come nearer, ${node} has too little processor, disk or network for what is written.`,
      short: `${countText(entries)} entries behind`,
      nodes: [node],
      groups: [group],
    })),
  ];
};

/**
 * Reports nodes whose own status shows that they are catching up. The entry count is not enough, since a few entries can be many megabytes.
 */
const fetching = ({ nodes, groups }: View): readonly Finding[] =>
  nodes.flatMap(({ name: node, status }): readonly Finding[] => {
    const of = groups.filter(({ told }) => status?.state === 'running' && told.get(node)?.catchingUp !== undefined);
    const [first] = of;
    if (first === undefined) return [];
    return [
      {
        code: 'BEHIND',
        weight: 'slow',
        text: `Node ${node} is catching up in ${groupsText(of.map(({ name }) => name))}: ${first.told.get(node)?.catchingUp}. Until it has caught up it is not ready, and should not lead.`,
        advice: `Look again in a minute. If it does not come nearer, ${node} has too little processor, disk or network for what is written.`,
        short: 'catching up',
        nodes: [node],
        groups: of.map(({ name }) => name),
      },
    ];
  });

/** Reports admin addresses that do not respond. The way in which they fail distinguishes a hung process from one that has exited. */
export const silentPlaces: Check = ({ silent, nodes }) => {
  // A refused connection is expected for nodes that are already reported as unreachable.
  const areAway = nodes.filter((node) => !isThere(node)).length >= silent.length;
  const others = silent.filter((each) => !isHanging(each) && !(areAway && each.problem.message.endsWith(NOTHING_LISTENS)));
  return silentText(others).map((text) => ({
    code: 'NOBODY_ANSWERS',
    weight: 'note',
    text: sentence(text),
    advice: nodes.every(isThere)
      ? 'All nodes hear each other, so nothing is wrong with them. Leave out that address if its node was removed, or correct it: it must be the port of operator().'
      : '',
    short: '',
    nodes: [],
  }));
};
