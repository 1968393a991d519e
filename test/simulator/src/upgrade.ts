import type { LogClient } from '@synod/core';
import { type ApplyEvent, EntryType } from '@synod/core/consensus';
import { between } from '@synod/core/internal/simulation';
import type { Coverage, Host, World } from '@synod/core/simulation';
import { formatOf, NEWEST_FORMAT } from '../../../packages/core/dist/replication/log/entry.js';

/** All nodes are restarted within this many ms. */
const RESTART_WINDOW_MS = 3000;
/** The interval between calls of `upgrade`, in ms. */
const RETRY_INTERVAL_MS = between(50, 600);
/** The timeout of each call, in ms. */
const CALL_TIMEOUT_MS = 500;

/** The operator's interface to a log. */
export type Upgradable = Pick<LogClient, 'upgrade'>;

/** A simulated operator that restarts each node once with a newer version, and requests the newest format until the log has switched. */
export const replaceAndUpgrade = (world: World, of: (host: Host) => Upgradable): undefined => {
  const random = world.random.split('operator');
  for (const id of world.members)
    world.scheduler.schedule(() => {
      world.crash(id, 'kill');
      world.restartSoon(id);
    }, random.below(RESTART_WINDOW_MS));
  const upgrade = (): void => {
    const hosts = world.members.map((id) => world.host(id)).filter(({ up, paused }) => up && !paused);
    if (hosts.some(hasNewestFormat)) return;
    // The result is observed in the log, because promises do not settle while virtual time advances.
    if (hosts.length > 0)
      of(random.pick(hosts))
        .upgrade({ deadline: CALL_TIMEOUT_MS })
        .catch(() => {});
    world.scheduler.schedule(upgrade, RETRY_INTERVAL_MS(random));
  };
  upgrade();
};

const hasNewestFormat = ({ node }: Host): boolean =>
  Object.values(node?.status().groups ?? {}).some(({ format }) => format === NEWEST_FORMAT);

/** Commands take effect in both formats, which shows that the log was switched. */
export const commandsOfBothFormats: Coverage = {
  name: 'commands of both formats',
  watch: (seen) => {
    const formats = new Set<number>();
    const formatByNode = new Map<string, number>();
    return {
      traces: ['apply'],
      traced: (node, event) => {
        const { entry, late } = event as ApplyEvent;
        if (entry.type === EntryType.Barrier && !late) formatByNode.set(node, formatOf(entry) ?? 0);
        const format = formatByNode.get(node);
        if (formats.size > 1 || format === undefined || entry.type !== EntryType.Batch || late) return;
        formats.add(format);
        if (formats.size > 1) seen();
      },
    };
  },
};
