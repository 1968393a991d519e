import { colocated } from '@synod/core';
import { expect, test } from 'vitest';
import { Subjects } from '../../packages/transport-nats/src/subjects.js';

const subjectsOf = (cluster: string): Subjects => new Subjects({ self: 'a', cluster, topology: colocated(['a', 'b']) });

test.each([
  ['prod.eu', 'synod.prod%2Eeu.a'],
  ['*', 'synod.%2A.a'],
  ['a >', 'synod.a%20%3E.a'],
  ['prod%2Eeu', 'synod.prod%252Eeu.a'],
])('the cluster name %j is escaped to one subject token without wildcards', (cluster, subject) => {
  expect(subjectsOf(cluster).own).toBe(subject);
});

test.each([
  ['synod.test.d.here.id', true],
  ['synod.best.d.here.id', false],
  ['synod.test.*.here.id', false],
  ['synod.test.d.here.other', false],
  ['synod.test.d.here.id.more', false],
  ['synod.test.d', false],
  [undefined, false],
])('%s is a valid reply subject: %s', (subject, isValid) => {
  expect(subjectsOf('test').isReply(subject, 'id')).toBe(isValid);
});
