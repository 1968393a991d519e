import { after, describe, it } from 'node:test';
import { storageSuite } from 'synod/core/testing';
import { postgresStorages } from './postgres-place.ts';

const url = process.env.POSTGRES_URL;
if (!url) throw new Error('Set POSTGRES_URL to a database for tests, such as postgres://localhost/test');

const subject = postgresStorages(url);
storageSuite({ describe, it: (name, body, timeout) => it(name, { timeout }, body) }, subject);
after(() => subject.admin.end());
