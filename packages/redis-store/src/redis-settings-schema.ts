import { shellSyntaxProblem } from '@synod/core/internal/text';
import { MAXMEMORY_EXPECTED, maxmemoryBytesOf } from '@synod/run/internal/settings';
import { z } from 'zod';

export const allowed = (what: string): { error: string } => ({ error: what });

const PASSWORD = allowed('a password of at least one character');
const password = z
  .string(PASSWORD)
  .min(1, PASSWORD)
  .refine(
    (text) => shellSyntaxProblem(text) === undefined,
    allowed('the password itself, because this file does not expand shell syntax. Or set SYNOD_REDIS_PASSWORD'),
  );
const USERS = allowed('an object with a password for each user, where "default" is for clients that send no user name');
const PATH = allowed('the path of a PEM file');
export const pemPath = z
  .string(PATH)
  .min(1, PATH)
  .regex(/^(?!\s*-----BEGIN)/, PATH);
const TIMEOUT = allowed('a whole number of seconds from 1 to 2,000,000, or 0 for never');
const CLIENTS = allowed('a whole number from 1 to 10,000');
const MAXMEMORY = allowed(MAXMEMORY_EXPECTED);
const maxmemory = z.union([z.number(), z.string()], MAXMEMORY).refine((size) => maxmemoryBytesOf(size) !== undefined, MAXMEMORY);

/** Validates the `redis` section of the configuration file: settings such as passwords and TLS, which apply to every node's Redis port. */
export const redisSettings = z.strictObject(
  {
    requirepass: password.optional(),
    users: z.record(z.string(), password, USERS).optional(),
    tls: z
      .strictObject({ cert: pemPath, key: pemPath, ca: pemPath.optional() }, allowed('an object with cert, key, and optionally ca'))
      .optional(),
    timeout: z.int(TIMEOUT).min(0, TIMEOUT).max(2_000_000, TIMEOUT).optional(),
    maxclients: z.int(CLIENTS).min(1, CLIENTS).max(10_000, CLIENTS).optional(),
    maxmemory: maxmemory.optional(),
  },
  allowed('an object with any of requirepass, users, tls, timeout, maxclients, maxmemory'),
);

export type RedisSettings = z.infer<typeof redisSettings>;
