import type { Title } from '../history/protocol-adapters.js';

/** The available protocols. The build writes this list into the page, because each protocol is loaded only on demand. */
export const PROTOCOLS = (globalThis as { synodProtocols?: readonly Title[] }).synodProtocols ?? [];

/** Returns the name of the script that runs a protocol's nodes. Throws if the protocol is unknown, since the name may come from a link. */
export const scriptOf = (protocol: string): string => {
  if (PROTOCOLS.some(({ name }) => name === protocol)) return `nodes-${protocol}`;
  throw new Error(`unknown protocol ${JSON.stringify(protocol)}; use one of ${PROTOCOLS.map(({ name }) => name).join(', ')}`);
};
