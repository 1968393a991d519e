import type { Effects } from '../../actor/effect.js';
import type { Message } from '../../actor/envelope.js';
import { extended, methodsOf, type Role } from '../../actor/role.js';
import type { MessageCodec } from '../../encoding/message-codec.js';
import type { LogProtocol, RoleOf } from './log-protocol-interface.js';
import { prefixed } from './messages/yielding-kinds.js';
import { laterWire } from './messages.js';
import { inheritOrigin } from './relays.js';

/**
 * Returns `base` with its own message of this kind renamed, so that a plug-in can use the name. Frames identify the message by its position,
 * so nodes without the plug-in notice no difference.
 */
export const withYieldedKind = (base: LogProtocol, kind: string): LogProtocol => {
  const { yieldedKinds = [], later = laterWire } = base;
  if (yieldedKinds.includes(kind)) return base;
  return {
    ...base,
    yieldedKinds: [...yieldedKinds, kind],
    later: { ...later, proposer: renamedCodecs(later.proposer, kind), leader: renamedCodecs(later.leader, kind) },
    proposer: renamedRole(base.proposer, kind),
    leader: renamedRole(base.leader, kind),
    acceptor: renamedRole(base.acceptor, kind),
    learner: renamedRole(base.learner, kind),
  };
};

type Codecs = LogProtocol['wire']['leader'];

/** Keeps the order of the codecs, which is part of the wire format. */
const renamedCodecs = (codecs: Codecs, kind: string): Codecs =>
  Object.fromEntries(
    Object.entries(codecs).map(([name, codec]): [string, MessageCodec] =>
      name === kind ? [prefixed(kind), { ...codec, read: (reader) => ({ ...codec.read(reader), kind: prefixed(kind) }) }] : [name, codec],
    ),
  );

/** The role sends and receives the message under its new name. It drops a plug-in's message that no handler in front of it has taken. */
const renamedRole = <Given extends unknown[]>(create: RoleOf<Given>, kind: string): RoleOf<Given> =>
  inheritOrigin<RoleOf<Given>>(create, false, (context, effects, ...given) => {
    const renamed = (message: Message): Message => (message.kind === kind ? { ...message, kind: prefixed(kind) } : message);
    const own: Effects = Object.create(effects);
    own.send = (to, message) => effects.send(to, renamed(message));
    own.sendBypassingDisk = (to, message) => effects.sendBypassingDisk(to, renamed(message));
    own.startTimer = (name, delay, message) => effects.startTimer(name, delay, renamed(message));
    const role = create(context, own, ...given);
    const handler = methodsOf(role).get(kind);
    if (handler === undefined) return role;
    const handlers: Role<Message> = {
      [prefixed(kind)]: (message, from) => handler.call(role, { ...message, kind }, from),
      [kind]: () => {},
    };
    return extended<never, Message>(role, handlers);
  });
