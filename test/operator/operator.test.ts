import { metrics as api } from '@opentelemetry/api';
import { openTelemetry, operator } from '@synod/operator';
import { expect, test } from 'vitest';

test('invalid options are refused when the part is created', () => {
  expect(() => operator({ listen: '7300' })).toThrow('it must be HOST:PORT');
  expect(() => operator({ listen: 'localhost:99999' })).toThrow('it must be HOST:PORT');
  expect(() => operator({ token: 'short' })).toThrow('at least 8 characters');
  expect(openTelemetry(api.getMeter('synod'))).toBeDefined();
});
