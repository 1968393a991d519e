import { tap } from 'rxjs';
import type { Actor } from '../../../actor/actor.js';
import type { PluginCodec } from '../../../encoding/plugin-codec.js';

/** The fields about which a thread has warned. */
class ReportedFields extends Set<string> {}

/**
 * Warns once about each field of a plug-in's message that cannot carry the value that `actor` sends. It checks messages within the node
 * too, which are not encoded, so that a test with one node finds the mistake. `codecs` are by receiving role.
 */
export const withCheckedMessages = (actor: Actor, codecs: Readonly<Record<string, PluginCodec | undefined>> = {}): Actor => {
  if (Object.keys(codecs).length === 0) return actor;
  return (mailbox$, context) => {
    const reported = context.shared?.(ReportedFields) ?? new ReportedFields();
    const warn = (field: string, problem: () => string): void => {
      if (reported.has(field)) return;
      reported.add(field);
      context.logger.warn(problem(), { group: context.self.group, role: context.self.role });
    };
    return actor(mailbox$, context).pipe(
      tap((effect) => {
        if (effect.effect === 'send' && effect.to.group === context.self.group) codecs[effect.to.role]?.check(effect.message, warn);
      }),
    );
  };
};
