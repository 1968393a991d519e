import crypto, { createHash, generateKeyPairSync, randomBytes, randomUUID, randomUUIDv7 } from 'node:crypto';
import { expect, test } from 'vitest';
import { CommandEnvironment } from '../../../../packages/core/src/replication/values/command-environment.js';
import { replaceNamedImports, withFormat12Globals } from '../../../../packages/core/src/replication/values/command-globals.js';
import { withLogTime } from '../../../../packages/core/src/replication/values/draft-environment.js';
import type { ManagedState } from '../../../../packages/core/src/replication/values/managed-state.js';
import { DraftedState } from './drafted-state.js';

const TIME = Date.UTC(2001, 1, 3, 23, 5, 6);
const AT = { index: 1, time: TIME };

const { Temporal } = globalThis as unknown as { Temporal: { Now: Record<string, (timeZone?: string) => unknown> } };

const clocks = () => [
  Date.now(),
  new Date().toISOString(),
  ...['instant', 'zonedDateTimeISO', 'plainDateTimeISO', 'plainDateISO', 'plainTimeISO'].map((name) =>
    String(Temporal.Now[name]?.('+02:00')),
  ),
];
const LOG_TIMES = [
  TIME,
  '2001-02-03T23:05:06.000Z',
  '2001-02-03T23:05:06Z',
  '2001-02-04T01:05:06+02:00[+02:00]',
  '2001-02-04T01:05:06',
  '2001-02-04',
  '01:05:06',
];

const runIn = ({ environment }: ManagedState<unknown>, command: () => unknown): unknown =>
  environment?.run(command, undefined, undefined, AT);

const drafted = (command: () => unknown): unknown => {
  const value = new DraftedState({});
  return value.draft(() => runIn(value.state, command)).outcomes[0];
};

/** Runs a command as EPaxos and Speculative Paxos do in value format 12. */
const replicated = (command: () => unknown): unknown => {
  const { state } = new DraftedState({});
  return withFormat12Globals(() => state.runCommand(() => runIn(state, command)));
};

test.each([
  ['a draft', drafted],
  ['a migration that runs once', (run: () => unknown) => withLogTime(TIME, run)],
  ['a command of a protocol without log formats', replicated],
])('%s gets log time from Date and Temporal.Now, which are then restored', (_, run) => {
  const globals = () => [Date, Date.now, Temporal.Now.instant, Map.prototype.get, structuredClone, crypto.sign];
  const before = globals();
  expect(run(clocks)).toEqual(LOG_TIMES);
  expect(globals()).toEqual(before);
});

test('a draft gets real randomness', () => {
  replaceNamedImports();
  const draw = () => [
    Math.random(),
    randomUUID(),
    randomUUIDv7(),
    randomBytes(16).toHex(),
    crypto.getRandomValues(new Uint8Array(16)).toHex(),
  ];
  expect(new Set([drafted(draw), drafted(draw)].flat()).size).toBe(10);
});

test('a migration within withLogTime gets real randomness, although the value has a secret', () => {
  const environment = new CommandEnvironment(new Uint8Array(32));
  const migrate = () =>
    environment.migrate(2, { ...AT, random: () => 0 }, ({ random }) => [random(), Math.random(), randomBytes(16).toHex()]);
  expect(new Set([withLogTime(TIME, migrate), withLogTime(TIME, migrate)].flat()).size).toBe(6);
});

const DATA = Uint8Array.of(1);
const EC = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const ED25519 = generateKeyPairSync('ed25519').privateKey;
const RSA = generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey;

test.each<[string, () => unknown]>([
  ['randomUUIDv7', () => crypto.randomUUIDv7()],
  ['generateKeySync', () => crypto.generateKeySync('hmac', { length: 64 })],
  ['generateKeyPairSync', () => crypto.generateKeyPairSync('ed25519')],
  ['generatePrimeSync', () => crypto.generatePrimeSync(16)],
  ['pseudoRandomBytes', () => crypto.pseudoRandomBytes(1)],
  ['publicEncrypt', () => crypto.publicEncrypt(RSA, DATA)],
  ['createDiffieHellman', () => crypto.createDiffieHellman(512)],
  ['generateKeys', () => crypto.createECDH('prime256v1').generateKeys()],
  ['sign', () => crypto.sign('sha256', DATA, EC)],
  ['sign', () => crypto.sign('sha256', DATA, { key: RSA, padding: crypto.constants.RSA_PKCS1_PSS_PADDING })],
  [
    'sign',
    () =>
      crypto
        .createSign('sha256')
        .update(DATA)
        .sign(EC.export({ type: 'pkcs8', format: 'pem' })),
  ],
])('a protocol without log formats refuses %s in a command, and only there', (name, draw) => {
  expect(() => replicated(() => void draw())).toThrow(`${name}() would give each replica different results`);
  expect(() => withFormat12Globals(draw)).not.toThrow();
});

test('a protocol without log formats allows hashes and deterministic signatures', () => {
  const compute = () =>
    [createHash('sha256').update(DATA).digest(), crypto.sign(null, DATA, ED25519), crypto.createSign('sha256').update(DATA).sign(RSA)].map(
      String,
    );
  expect(replicated(compute)).toEqual(compute());
});
