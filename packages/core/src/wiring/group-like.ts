import { Container, type ContainerModule } from 'inversify';
import { GROUP, type Group } from './group.js';

/**
 * A group, or an object that exposes one as `group`, such as the result of `replicated({ … })` or `sqlite({ … })`. `Client` is the type of
 * the group's client.
 */
export type GroupLike<Client> = Group<Client> | { readonly group: Group<Client> };

export const groupOf = <Client>(part: GroupLike<Client>): Group<Client> => ('group' in part ? part.group : part);

/** Returns the groups that a part adds to a node. */
export const groupsIn = (part: ContainerModule): readonly Group<unknown>[] => {
  const container = new Container();
  // Do not wait for an async module, because groups are bound synchronously. If it fails later, the node that loads it reports the error.
  const loading = container.loadAsync(part);
  loading.catch(() => {});
  return container.getAll(GROUP);
};
