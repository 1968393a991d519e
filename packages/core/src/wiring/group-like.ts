import { Container, type ContainerModule } from 'inversify';
import { GROUP, type Group } from './group.js';

/** A group, or a part that is built on one, such as `replicated({ … })` or `sqlite({ … })`. `Client` is the client of the group. */
export type GroupLike<Client> = Group<Client> | { readonly group: Group<Client> };

export const groupOf = <Client>(part: GroupLike<Client>): Group<Client> => ('group' in part ? part.group : part);

/** Returns the groups that a part adds to a node. */
export const groupsIn = (part: ContainerModule): readonly Group<unknown>[] => {
  const container = new Container();
  // Groups are bound synchronously. If the rest of an async module fails, the node that loads it reports that.
  const loading = container.loadAsync(part);
  loading.catch(() => {});
  return container.getAll(GROUP);
};
