import { ConfigurationError } from '@synod/core';

/** Throws `ConfigurationError` (`BAD_OPTION`) under the permission model of Node.js, which disables `fsync`, whatever it allows. */
export const refusePermissionModel = (): void => {
  if (process.permission === undefined) return;
  throw new ConfigurationError(
    'BAD_OPTION',
    'Node.js runs with --permission or --permission-audit, which disables fsync, so a storage on disk cannot make writes durable. Remove that flag',
  );
};
