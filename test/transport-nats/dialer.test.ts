import { errors } from '@nats-io/transport-node';
import { expect, test } from 'vitest';
import { permanentErrorOf } from '../../packages/transport-nats/src/dialer.js';

const coded = (code: string): Error => Object.assign(new Error(code.toLowerCase()), { code });

test.each([
  [new errors.AuthorizationError('Authorization Violation'), 'NOT_AUTHORIZED'],
  [new errors.UserAuthenticationExpiredError('User Authentication Expired'), 'NOT_AUTHORIZED'],
  [new errors.AuthorizationError('Account Authentication Expired'), 'NOT_AUTHORIZED'],
  [coded('CERT_HAS_EXPIRED'), 'TLS_FAILED'],
  [coded('UNABLE_TO_VERIFY_LEAF_SIGNATURE'), 'TLS_FAILED'],
  [coded('ERR_TLS_INVALID_PROTOCOL_VERSION'), 'TLS_FAILED'],
  [coded('ERR_SSL_WRONG_VERSION_NUMBER'), 'TLS_FAILED'],
  [new errors.ConnectionError('key values mismatch', { cause: coded('ERR_OSSL_X509_KEY_VALUES_MISMATCH') }), 'TLS_FAILED'],
  [new errors.AuthorizationError('Authentication Timeout'), undefined],
  [new errors.ConnectionError('connection refused', { cause: coded('ECONNREFUSED') }), undefined],
  [new errors.TimeoutError(), undefined],
])('the client error %s maps to the permanent error %s', (error, permanent) => {
  expect(permanentErrorOf({ server: 'server', error })?.code).toBe(permanent);
});
