import { ACCESS_VARIABLES, unknownVariablesWarning } from '@synod/core/internal/text';
import { expect, test } from 'vitest';
import { DEPLOYMENT_VARIABLES } from '../../../packages/redis-store/src/environment-config.js';
import { SECURITY_VARIABLES } from '../../../packages/redis-store/src/environment-security.js';
import { PLACEMENT_VARIABLES, TLS_VARIABLES } from '../../../packages/run/src/settings/variables.js';

test('one warning lists the unknown names without their values', () => {
  const env = { SYNOD_TLS_KEY_FILE: 'key.pem', SYNOD_AUTO_JION: 'none', SYNOD_OPERATOR_TOKEN: 'secret', SYNOD_PORT: '7101' };
  expect(unknownVariablesWarning({ ...env, 'SYNOD_TOKEN secret': 'x', SYNOD_EMPTY: '', HOME: '/home' })).toBe(
    'Synod ignores the unknown variables SYNOD_AUTO_JION (did you mean SYNOD_AUTO_JOIN?), SYNOD_OPERATOR_TOKEN, SYNOD_PORT, SYNOD_TLS_KEY_FILE (did you mean SYNOD_TLS_KEY?)',
  );
});

const LINKS = ['SERVICE_HOST', 'SERVICE_PORT', 'SERVICE_PORT_PEERS', 'PORT', 'PORT_7101_TCP', 'PORT_7101_TCP_ADDR', 'PORT_53_UDP_PROTO'];

test.each([
  ['runNode', [...ACCESS_VARIABLES, ...PLACEMENT_VARIABLES, ...TLS_VARIABLES]],
  ['the store', [...DEPLOYMENT_VARIABLES, ...SECURITY_VARIABLES]],
  ['the synod command', ['SYNOD_AT', 'SYNOD_KEY', 'SYNOD_KEY_FILE']],
  ['the test tools', ['SYNOD_TESTS', 'SYNOD_TESTS_SEED', 'SYNOD_BROWSER', 'SYNOD_MUTATION_PLAN']],
  ['Kubernetes', LINKS.flatMap((suffix) => [`SYNOD_${suffix}`, `SYNOD_REDIS_${suffix}`])],
])('the variables of %s cause no warning', (_, names) => {
  expect(unknownVariablesWarning(Object.fromEntries(names.map((name) => [name, 'tcp://10.0.0.1:7101'])))).toBeUndefined();
});
