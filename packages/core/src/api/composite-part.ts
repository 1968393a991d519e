import type { ContainerModule } from 'inversify';
import type { Group } from '../wiring/group.js';
import type { ClientProvider } from './node.js';

/**
 * A part that consists of a group, and of user actors or services that work with the group's local replica. The group therefore stays in
 * the main thread, and the simulator runs both together.
 */
export interface CompositePart<Client> extends ClientProvider<Client> {
  /** It is not named `group`, which would give the part the client type of its group (`GroupLike`). */
  readonly innerGroup: Group<unknown>;
  /** The rest of the part. */
  readonly companions: ContainerModule;
}

export const isComposite = (part: object): part is CompositePart<unknown> => 'companions' in part && 'innerGroup' in part;
