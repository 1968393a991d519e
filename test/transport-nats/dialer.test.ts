import { expect, test } from 'vitest';
import { permanentErrorOf } from '../../packages/transport-nats/src/dialer.js';

test.each([
  ['AUTHORIZATION_VIOLATION', 'NOT_AUTHORIZED'],
  ['AUTHENTICATION_EXPIRED', 'NOT_AUTHORIZED'],
  ['ACCOUNT_EXPIRED', 'NOT_AUTHORIZED'],
  ['BAD_CREDS', 'NOT_AUTHORIZED'],
  ['BAD_AUTHENTICATION', 'NOT_AUTHORIZED'],
  ['CERT_HAS_EXPIRED', 'TLS_FAILED'],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'TLS_FAILED'],
  ['ERR_TLS_INVALID_PROTOCOL_VERSION', 'TLS_FAILED'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'TLS_FAILED'],
  ['ERR_OSSL_X509_KEY_VALUES_MISMATCH', 'TLS_FAILED'],
  ['SERVER_OPT_NA', 'TLS_FAILED'],
  ['ECONNREFUSED', undefined],
  ['TIMEOUT', undefined],
])('the client error %s maps to the permanent error %s', (code, permanent) => {
  expect(permanentErrorOf({ server: 'server', error: Object.assign(new Error('failed'), { code }) })?.code).toBe(permanent);
});
