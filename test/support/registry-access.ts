/**
 * Calls `start`, whose child processes may connect to the npm registry.
 *
 * With `NODE_EXTRA_CA_CERTS`, every Node process parses its whole trust store when it starts. `vitest.config.ts` therefore renames that
 * variable for the e2e tests, most of whose processes connect only to loopback. This restores it until `start` returns.
 */
export const withRegistryAccess = <T>(start: () => T): T => {
  const { NODE_EXTRA_CA_CERTS = '', REGISTRY_CA_CERTS } = process.env;
  if (REGISTRY_CA_CERTS === undefined) return start();
  process.env.NODE_EXTRA_CA_CERTS = REGISTRY_CA_CERTS;
  try {
    return start();
  } finally {
    process.env.NODE_EXTRA_CA_CERTS = NODE_EXTRA_CA_CERTS;
  }
};
