/** The operator's tasks and mishaps. Each draws a few steps, and each history switches some of them off. */

import type { SeededRandom } from '@synod/core/simulation';
import { NAMES, QUORUM_SHAPES, READ_REPLICA, ROLES_APART, some, WITNESS } from './draw-deployment.js';
import type { CopySpec, Deployment, Resource, Step } from './history.js';

/** The state of a drawing. It assumes that each change succeeds, as a hasty operator does. */
export class Plan {
  nodes: string[];
  /** The nodes that are apt to run short of memory or disk. */
  readonly small: readonly string[];

  constructor(
    readonly random: SeededRandom,
    readonly deployment: Deployment,
  ) {
    this.nodes = [...deployment.nodes];
    this.small = some(random, deployment.nodes, 1, 3);
  }

  /** Picks a node, and prefers those that an `election` list names. */
  node(): string {
    const listed = this.deployment.groups.flatMap(({ election = [] }) => election).filter((node) => this.nodes.includes(node));
    return this.random.pick(listed.length > 0 && this.random.chance(600) ? listed : this.nodes);
  }

  /** Picks the victims of a fault: mostly one node, and otherwise the initial members of a group, or any subset. */
  victims(): readonly string[] {
    const { random, deployment } = this;
    if (random.chance(600)) return [this.node()];
    return random.chance(400)
      ? (random.pick(deployment.groups).members ?? deployment.nodes)
      : some(random, this.nodes, 2, this.nodes.length);
  }

  pause(): Step {
    return { do: 'wait', ms: this.random.pick([250, 2000, 3500, 8000]) };
  }

  /** Returns `steps` with the given probability. */
  maybe(perMille: number, ...steps: readonly Step[]): readonly Step[] {
    return this.random.chance(perMille) ? steps : [];
  }

  /** Starts nodes at once or one by one, in any order. */
  start(nodes: readonly string[]): readonly Step[] {
    if (nodes.length === 1 || this.random.chance(500)) return [{ do: 'start', nodes }];
    return this.random.shuffle(nodes).flatMap((node): Step[] => [{ do: 'start', nodes: [node] }, this.pause()]);
  }

  /** May crash a node during the membership change that is about to begin. */
  interruption(joiner: string): readonly Step[] {
    const node = this.random.pick([joiner, joiner, this.node()]);
    const restart = this.maybe(700, { do: 'wait', ms: this.random.pick([0, 2000]) }, { do: 'start', nodes: [node] });
    return this.maybe(400, { do: 'interrupt', node, afterEvents: this.random.below(600) }, ...restart);
  }
}

type Task = (plan: Plan) => readonly Step[];

export const addNode = (plan: Plan, node = NAMES.find((name) => !plan.nodes.includes(name))!, hasAllRoles = false): readonly Step[] => {
  const { random, deployment } = plan;
  plan.nodes.push(node);
  if (deployment.autoJoin) return [{ do: 'provision', node }, ...plan.interruption(node), { do: 'wait', ms: 5000 }];
  const roles = hasAllRoles || random.chance(600) ? undefined : random.pick([WITNESS, READ_REPLICA, ...ROLES_APART]);
  const interruption = plan.interruption(node);
  const change = { do: 'change', add: [node], ...(roles && { roles: { [node]: roles } }) } as const;
  return [{ do: 'provision', node }, ...(interruption.length > 0 ? [{ ...change, inBackground: true }, ...interruption] : []), change];
};

export const removeNode = (plan: Plan, node = plan.node()): readonly Step[] => {
  if (plan.nodes.length === 1) return [];
  const change = { do: 'change', remove: [node], ...(plan.random.chance(250) && { keepsRunning: true }) } as const;
  const interruption = plan.interruption(node);
  plan.nodes = plan.nodes.filter((each) => each !== node);
  return [...(interruption.length > 0 ? [{ ...change, inBackground: true }, ...interruption] : []), change];
};

const withNewVolumes =
  (step: 'loseVolume' | 'unmount'): Task =>
  (plan) => {
    const nodes = plan.victims();
    const outage = nodes.length > 1 && plan.random.chance(400) ? [...plan.nodes] : nodes;
    const steps: Step[] = [...(outage === nodes ? [] : [{ do: 'crash', nodes: outage } as const]), { do: step, nodes }];
    if (plan.random.chance(150)) return steps;
    steps.push(...plan.start(outage), ...(plan.deployment.autoJoin ? plan.interruption(nodes[0]!) : []), plan.pause());
    if (plan.random.chance(250)) steps.push({ do: 'crash', nodes }, ...plan.start(nodes), plan.pause());
    if (step === 'unmount') return [...steps, ...plan.maybe(300, { do: 'remount', nodes }, ...plan.start(nodes))];
    return [...steps, ...plan.maybe(300, { do: 'change', replace: nodes })];
  };

const fill =
  (resource: Resource): Task =>
  (plan) => [{ do: 'fill', nodes: some(plan.random, plan.small, 1, 2), resource }, { do: 'wait', ms: 3500 }, { do: 'check' }];

/** Takes snapshots of volumes, and mostly restarts their nodes, after which the other nodes can prove the snapshots to be outdated. */
const ageSnapshots = (plan: Plan, nodes: readonly string[]): readonly Step[] => [
  { do: 'snapshot', nodes },
  ...plan.maybe(850, { do: 'rollingRestart', nodes }, { do: 'wait', ms: 9000 }),
];

export const TASKS = {
  crash: (plan) => {
    const nodes = plan.victims();
    return [{ do: plan.random.pick(['crash', 'stop'] as const), nodes }, plan.pause(), ...plan.maybe(400, ...plan.start(nodes))];
  },
  partition: (plan) => [
    { do: 'partition', nodes: [...plan.victims(), ...some(plan.random, plan.deployment.clients ?? [], 0, 1)] },
    plan.pause(),
    ...plan.maybe(500, { do: 'check' }, { do: 'heal' }),
  ],
  memory: fill('memory'),
  disk: fill('disk'),
  lostVolumes: withNewVolumes('loseVolume'),
  unmountedVolumes: withNewVolumes('unmount'),
  outdatedVolume: (plan) => {
    const nodes = [plan.node()];
    return [...ageSnapshots(plan, nodes), { do: 'mountSnapshot', nodes }, { do: 'start', nodes }];
  },
  addition: (plan) => (plan.nodes.length < 7 ? addNode(plan) : []),
  removal: (plan) => [...plan.maybe(400, { do: 'crash', nodes: [plan.node()] }, { do: 'wait', ms: 8000 }), ...removeNode(plan)],
  roleChange: (plan) => [{ do: 'change', roles: { [plan.node()]: plan.random.pick([WITNESS, READ_REPLICA, ['*'], ...ROLES_APART]) } }],
  quorumChange: ({ random, deployment }) => [
    { do: 'change', group: random.pick(deployment.groups).name, quorums: random.pick(['majority', ...QUORUM_SHAPES]) },
  ],
  replicaMove: (plan) => {
    const { name, members } = plan.random.pick(plan.deployment.groups);
    const outsiders = plan.nodes.filter((node) => members?.includes(node) === false);
    if (outsiders.length === 0) return [];
    return [{ do: 'change', group: name, add: [plan.random.pick(outsiders)], remove: some(plan.random, members!, 0, 1) }];
  },
  rollingRestart: (plan) => [{ do: 'rollingRestart', nodes: plan.random.shuffle(plan.nodes) }],
  forgottenJoin: (plan) => {
    const isAdded = (node: string): boolean => !plan.deployment.nodes.includes(node);
    const addition = plan.nodes.some(isAdded) ? [] : addNode(plan);
    const node = plan.nodes.findLast(isAdded);
    if (node === undefined) return addition;
    return [...addition, { do: 'forgetJoin', node }, { do: 'start', nodes: [node] }, plan.pause()];
  },
  rollBack: (plan) => {
    const [node, group] = [plan.node(), plan.random.pick(plan.deployment.groups).name];
    return [
      ...plan.maybe(700, { do: 'change', group, quorums: plan.random.pick(QUORUM_SHAPES) }),
      { do: 'rollBack', node },
      { do: 'start', nodes: [node] },
      plan.pause(),
      { do: 'rollingRestart', nodes: [plan.node()] },
    ];
  },
  // A restore may have to add the group's members to `cluster`, which custom quorums of other groups would not fit.
  newGroup: ({ deployment }) => (deployment.groups.some(({ quorums }) => quorums) ? [] : [{ do: 'deploy', group: { name: 'jobs' } }]),
  newGroupAfterChange: (plan) => {
    if (plan.deployment.groups.some(({ quorums }) => quorums)) return [];
    const change = plan.nodes.length < 7 ? [...addNode(plan), ...(plan.random.chance(500) ? removeNode(plan) : [])] : removeNode(plan);
    return [...change, { do: 'deploy', group: { name: 'jobs' } }, plan.pause()];
  },
  allVolumesEmpty: (plan) => {
    const nodes = [...plan.nodes];
    const steps: Step[] = [{ do: 'unmount', nodes }, ...plan.start(nodes), { do: 'wait', ms: 8000 }];
    return [...steps, ...plan.maybe(700, { do: 'remount', nodes }, ...plan.start(nodes))];
  },
  restoreAfterGrowth: (plan) => {
    const growth = plan.nodes.length < 7 ? addNode(plan) : [];
    plan.nodes = [...plan.deployment.nodes];
    return [...growth, { do: 'backup' }, { do: 'restore', copies: [], withBackup: true }];
  },
  backup: () => [{ do: 'backup' }],
  restore: (plan) => {
    const { random } = plan;
    const nodes = some(random, plan.nodes, random.pick([0, 1, (plan.nodes.length >> 1) + 1]), (plan.nodes.length >> 1) + 1);
    const copies = nodes.map(
      (node): CopySpec => ({ node, of: random.pick(['volume', 'volume', 'volume', 'snapshot', 'snapshot', 'unmounted']) }),
    );
    const [snapshots, others] = [true, false].map((is) => copies.flatMap(({ node, of }) => ((of === 'snapshot') === is ? node : [])));
    const steps: Step[] = [
      ...(snapshots!.length > 0 ? ageSnapshots(plan, snapshots!) : []),
      ...plan.maybe(600, { do: 'crash', nodes: others! }, { do: 'check' }),
      { do: 'restore', copies, ...((nodes.length === 0 || random.chance(400)) && { withBackup: true }) },
    ];
    plan.nodes = [...plan.deployment.nodes];
    return steps;
  },
  restoreInPlace: (plan) => {
    const { random, deployment } = plan;
    const steps: Step[] = [
      ...plan.maybe(660, { do: 'crash', nodes: [...plan.nodes] }),
      ...plan.maybe(330, { do: 'partition', nodes: plan.victims() }),
      {
        do: 'restoreInPlace',
        restored: some(random, deployment.nodes, 1, 2),
        emptied: random.chance(500) ? deployment.nodes : some(random, plan.nodes, 0, 2),
        order: random.shuffle(plan.nodes),
        pauseMs: random.pick([0, 250, 3500]),
      },
    ];
    plan.nodes = [...deployment.nodes];
    return steps;
  },
} satisfies Record<string, Task>;
