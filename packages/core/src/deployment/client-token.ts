import type { ServiceIdentifier } from 'inversify';
import type { ClientProvider, Node } from '../api/node.js';
import { sharedByCopies } from '../duplicate-package-support.js';
import { ConfigurationError, StoppedError } from '../errors.js';
import type { ContainerScope } from '../wiring/container-scope.js';
import type { Group } from '../wiring/group.js';
import { parentAmong } from '../wiring/parent-container.js';
import type { Partitioned } from '../wiring/partitioned.js';

type PartWithClient<Client = unknown> = Group<Client> | Partitioned<Client> | ClientProvider<Client>;

/** The parts of a node, and the node once it is created. */
export interface ClientSource {
  readonly parts: readonly unknown[];
  node?: Node;
}

const CLIENT_SOURCE = Symbol.for('@synod/core/client-source') as ServiceIdentifier<ClientSource>;
const tokens = sharedByCopies<symbol>('client-token');
/** The nodes below each of the application's containers that have not stopped. */
const sourcesBelow = sharedByCopies<Set<ClientSource>>('client-sources');

/** Recognizes a `ClientProvider`, a `Group` or a `Partitioned`, even one that another copy of this package has created. */
const hasClient = (part: unknown): part is PartWithClient => ['on', 'parts', 'partitions'].some((member) => member in Object(part));

/**
 * Returns the Inversify token of `node.of(part)`, as in `@inject(clientToken(ledger))`. A node binds the tokens of its parts, in the
 * `parentContainer` if it has one, except those that are already bound. Throws `ConfigurationError` (`BAD_PART`).
 */
export const clientToken = <Client>(part: PartWithClient<Client>): ServiceIdentifier<Client> => {
  if (!hasClient(part))
    throw new ConfigurationError(
      'BAD_PART',
      'clientToken needs a part with a client, such as the result of replicated({ … }). If the part is undefined, look for an import cycle',
    );
  // Inversify prints the description if the token is unbound.
  const token = tokens.get(part) ?? Symbol('clientToken(part): start the node first, with that part and parentContainer(…)');
  tokens.set(part, token);
  return token;
};

/** Binds the clients of a node's parts. If nodes share a parent container, each injects its own clients, and the parent those of the first. */
export const bindClients = (scope: ContainerScope, parts: readonly unknown[]): ClientSource => {
  const source: ClientSource = { parts };
  const parent = parentAmong(parts);
  const sources = (parent && sourcesBelow.get(parent)) ?? new Set();
  sources.add(source);
  if (parent !== undefined) {
    sourcesBelow.set(parent, sources);
    scope.onClose(() => sources.delete(source));
  }
  scope.container.bind(CLIENT_SOURCE).toConstantValue(source);
  for (const part of parts.filter(hasClient))
    if (!scope.hasBinding(clientToken(part)))
      (parent ?? scope.container)
        .bind(clientToken(part))
        .toDynamicValue((context) => clientFrom(sources, context.get(CLIENT_SOURCE, { optional: true }), part))
        .inTransientScope();
  return source;
};

const clientFrom = (sources: ReadonlySet<ClientSource>, own: ClientSource | undefined, part: PartWithClient): unknown => {
  const getClient = (): unknown => {
    const source = own?.parts.includes(part) ? own : [...sources].find(({ node, parts }) => node !== undefined && parts.includes(part));
    if (source?.node !== undefined) return source.node.of(part);
    throw new StoppedError('NOT_RUNNING', 'an injected client was used while no node has its part. Use it after the node has started');
  };
  try {
    return getClient();
  } catch (error) {
    if (error instanceof StoppedError) return lazyClient(getClient);
    throw error;
  }
};

/** Stands in for a client that does not exist yet: a node creates services before itself, and durable actors before it has joined. */
const lazyClient = (getClient: () => unknown): object =>
  new Proxy(
    {},
    {
      get(_, name) {
        // Inversify checks whether a value is a promise.
        if (name === 'then') return undefined;
        const client = getClient() as object;
        const member = Reflect.get(client, name);
        // `bind` would drop the properties of a function, such as `state` of a class of actors.
        return typeof member === 'function' ? new Proxy(member, { apply: (_method, _this, args) => member.apply(client, args) }) : member;
      },
    },
  );
