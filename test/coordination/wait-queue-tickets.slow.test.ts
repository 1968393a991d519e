import { beforeEach } from 'vitest';
import { fakeClocks } from './fake-timers.js';

beforeEach(fakeClocks);
