import { topology } from '@synod/core';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';

class Note extends DurableActor {
  state = { text: '' };

  async write(text: string) {
    this.state.text = text;
  }
}
const actors = { Note };
const [host, reader] = [durableActors({ actors }), durableActors({ actors, runsActors: false })];
const ROLES = topology({ a: ['*'], far: ['learner', 'proposer'] });

test('a host that restarts with runsActors: false runs no turn, reads locally, and replaces its storage limit', async () => {
  const small = durableActors({ actors, maxStoredBytes: 20_000 });
  const cluster = new VirtualCluster({ topology: ROLES, parts: (id) => [id === 'a' ? host : small] }).startAll().run(3000);
  const far = cluster.restart('far', { parts: [reader] });
  cluster.run(3000).autoAdvance();
  const text = 'x'.repeat(5000);
  for (let i = 0; i < 12; i++) await far.of(reader).Note(`n${i}`).write(text);
  await cluster.sleep(500);
  cluster.isolate('far');
  expect(await far.of(reader).Note.state('n11', { consistency: 'local' })).toEqual({ text });
  expect(far.status().groups.actors).toMatchObject({ durableActors: { turns: 0 } });
});

test('if no node runs actors, each warns once, and calls fail until one does', async () => {
  const cluster = new VirtualCluster({ topology: ROLES, parts: [reader] }).startAll().run(15_000).autoAdvance();
  const note = cluster.node('far').of(reader).Note('n');
  await expect(note.write('early')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  expect(cluster.log.filter((line) => line.includes('runsActors'))).toHaveLength(2);
  cluster.restart('a', { parts: [host] });
  await expect(note.write('late')).resolves.toBeUndefined();
});

test('runsActors must be a boolean', () => {
  expect(() => durableActors({ actors, runsActors: 'false' as never })).toThrow('runsActors is "false". Use true or false');
});
