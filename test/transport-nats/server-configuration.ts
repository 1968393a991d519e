import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { encodeAccount, encodeOperator, encodeUser, fmtCreds } from '@nats-io/jwt';
import { nkeys } from '@nats-io/transport-node';
import type { AltName, Authority, EXPIRED } from '../support/certificates.js';
import { directory } from './support.js';

/** Returns the `tls` block of a server whose certificate is issued by `of`. With `clients`, it requires client certificates of that authority. */
export const tlsConfiguration = async (
  of: Authority,
  clients?: Authority,
  altNames?: readonly AltName[],
  validity?: typeof EXPIRED,
): Promise<string> => {
  const at = await directory();
  const { certificate, key } = await of.issue('server', 'server', altNames, validity);
  await writeFile(join(at, 'server.pem'), certificate);
  await writeFile(join(at, 'server.key'), key);
  if (clients !== undefined) await writeFile(join(at, 'clients.pem'), clients.certificate);
  const verify = clients === undefined ? '' : `ca_file: "${join(at, 'clients.pem')}", verify: true`;
  return `tls { cert_file: "${join(at, 'server.pem')}", key_file: "${join(at, 'server.key')}", ${verify} }`;
};

/** Creates an operator, an account and a user. Returns the server configuration and the user's credentials file. */
export const operator = async (): Promise<{ readonly configuration: string; readonly creds: string }> => {
  const [operatorKey, accountKey, userKey] = [nkeys.createOperator(), nkeys.createAccount(), nkeys.createUser()];
  const operatorJwt = await encodeOperator('operator', operatorKey);
  const accountJwt = await encodeAccount(
    'account',
    accountKey,
    { limits: { conn: -1, subs: -1, data: -1, payload: -1, wildcards: true, leaf: -1, imports: -1, exports: -1 } },
    { signer: operatorKey },
  );
  const userJwt = await encodeUser('user', userKey, accountKey, {});
  return {
    configuration: `operator: "${operatorJwt}"
      resolver: MEMORY
      resolver_preload: { ${accountKey.getPublicKey()}: "${accountJwt}" }`,
    creds: new TextDecoder().decode(fmtCreds(userJwt, userKey)),
  };
};
