import type { ServiceIdentifier } from 'inversify';
import type { MessageCodec } from '../../../encoding/message-codec.js';
import type { InjectedRole, RoleName } from './role-tokens.js';

/** For each role, the codecs of the messages that a plug-in adds to it, by kind. */
export type PluginMessages = Partial<Readonly<Record<RoleName, Readonly<Record<string, MessageCodec>>>>>;

/** The share of a plug-in that every node and client needs, whatever its roles. */
export interface PluginWire {
  readonly name: string;
  readonly messages: PluginMessages;
}

/** A plug-in's share of one role, as the group's container has created it. */
export interface ResolvedPluginRole {
  readonly plugin: string;
  /** The kinds of message that the plug-in declares for this role. */
  readonly kinds: readonly string[];
  readonly implementation: InjectedRole;
}

/** Token in a group's container, with one binding for each plug-in, in the order of the parts. */
export const PLUGIN = Symbol.for('@synod/core/log-plugin') as ServiceIdentifier<PluginWire>;

const token = (role: RoleName) => Symbol.for(`@synod/core/log-plugin/${role}`) as ServiceIdentifier<ResolvedPluginRole>;

/** A token for each role, so that a node creates only the roles that it has. */
export const PLUGIN_ROLES = {
  proposer: token('proposer'),
  leader: token('leader'),
  acceptor: token('acceptor'),
  learner: token('learner'),
};

export const withoutVersion = (pluginName: string): string => pluginName.replace(/\/\d[\d.]*$/, '');
