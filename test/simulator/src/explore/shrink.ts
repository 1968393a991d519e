import { nodesOf } from '../protocols.js';
import type { Step } from './step.js';
import type { Schedule } from './task.js';

/**
 * Looks for a simpler schedule for which `fails` still holds: fewer steps, fewer nodes, smaller numbers. (Zeller and Hildebrandt, Simplifying and
 * Isolating Failure-Inducing Input, 2002)
 */
export const shrinkSchedule = async (schedule: Schedule, fails: (less: Schedule) => Promise<boolean>): Promise<Schedule> => {
  let best = schedule;
  const attempt = async (less: Schedule): Promise<boolean> => {
    if (!(await fails(less))) return false;
    best = less;
    return true;
  };
  for (let before: Schedule | undefined; before !== best;) {
    before = best;
    for (let size = best.steps.length >> 1; size >= 1; size >>= 1)
      for (let at = best.steps.length - size; at >= 0; at -= size)
        await attempt({ ...best, steps: [...best.steps.slice(0, at), ...best.steps.slice(at + size)] });
    for (const node of nodesOf(best.nodes)) if (best.nodes > 2 && (await attempt(without(best, node)))) break;
    for (let at = 0; at < best.steps.length; at++)
      for (const simpler of simplerThan(best.steps[at] as Step)) if (await attempt({ ...best, steps: best.steps.with(at, simpler) })) break;
  }
  return best;
};

/** Removes a node from a schedule, and gives its name to the last node. */
const without = (schedule: Schedule, node: string): Schedule => {
  const last = nodesOf(schedule.nodes).at(-1) as string;
  const renamed = (name: string): string => (name === last ? node : name);
  const steps = schedule.steps.flatMap((step): Step[] => {
    switch (step.do) {
      case 'connect':
        return [
          {
            ...step,
            among: step.among.map((group) => group.filter((name) => name !== node).map(renamed)),
            but: step.but.flatMap(({ from, to, ...link }) =>
              from === node || to === node ? [] : [{ from: renamed(from), to: renamed(to), ...link }],
            ),
          },
        ];
      case 'release':
        return step.from === node || step.to === node ? [] : [{ ...step, from: renamed(step.from), to: renamed(step.to) }];
      case 'clock':
      case 'delay':
      case 'restore':
        return [{ ...step, nodes: step.nodes.filter((name) => name !== node).map(renamed) }];
      case 'call': {
        const besides = (step.besides ?? []).filter((name) => name !== node).map(renamed);
        const ask = { ...withoutBesides(step), ...(besides.length > 0 && { besides }) };
        return step.node === node ? [] : [{ ...ask, node: renamed(step.node) } as Step];
      }
      case 'members': {
        const others = (names: readonly string[]): string[] => names.filter((name) => name !== node).map(renamed);
        const roles = Object.fromEntries(
          Object.entries(step.roles).flatMap(([name, played]) => (name === node ? [] : [[renamed(name), played]])),
        );
        return step.node === node
          ? []
          : [
              {
                ...step,
                node: renamed(step.node),
                add: others(step.add),
                remove: others(step.remove),
                replace: others(step.replace),
                roles,
              },
            ];
      }
      case 'until':
        return step.node === node ? [] : [{ ...step, ...(step.node !== undefined && { node: renamed(step.node) }) }];
      case 'wait':
      case 'heal':
        return [step];
      default:
        return step.node === node ? [] : [{ ...step, node: renamed(step.node) }];
    }
  });
  return { ...schedule, nodes: schedule.nodes - 1, steps };
};

const withoutBesides = ({ besides: _, ...step }: Extract<Step, { do: 'call' }>): Step => step;

const withoutAgain = ({ again: _, pause: _pause, ...step }: Extract<Step, { do: 'call' }>): Step => step;

const withoutOthers = ({ others: _, ...step }: Extract<Step, { do: 'call' }>): Step => step;

const simplerThan = (step: Step): readonly Step[] => {
  switch (step.do) {
    case 'connect':
      return step.but.map((_, i) => ({ ...step, but: step.but.toSpliced(i, 1) }));
    case 'call':
      return [
        ...[1, step.times >> 1].filter((times) => times > 0 && times < step.times).map((times) => ({ ...step, times })),
        ...(step.apart > 0 ? [{ ...step, apart: 0 }] : []),
        ...(step.besides ? [withoutBesides(step)] : []),
        ...(step.again ? [withoutAgain(step)] : []),
        ...(step.others ? [withoutOthers(step)] : []),
      ];
    case 'campaign':
      return [...(step.isolated ? [{ ...step, isolated: false }] : []), ...(step.silence > 0 ? [{ ...step, silence: 0 }] : [])];
    case 'wait':
      return step.ms > 1000 ? [{ ...step, ms: 1000 }] : [];
    case 'receive':
      return step.messages > 1 ? [{ ...step, messages: 1 }] : [];
    case 'release':
      return step.again ? [{ ...step, again: false }] : [];
    case 'lose disk':
      return step.gone === undefined ? [] : [{ do: 'lose disk', node: step.node }];
    case 'delay':
    case 'restore':
      return step.nodes.map((_, i) => ({ ...step, nodes: step.nodes.toSpliced(i, 1) }));
    default:
      return [];
  }
};
