import type { NodeParts, SeededRandom, World } from '@synod/core/simulation';

/** Longer than tombstones and the outcomes of calls are kept. */
const TIME_JUMP_MS = 11 * 60_000;
/** The time after which the leader has received the new readings of the clocks. */
const RESYNC_DELAY_MS = 150;

/** Deploys new actor code one member at a time, and moves log time ahead by many minutes. Each happens in some histories. */
export class ActorOperator {
  /** True while faults occur. */
  isActive = false;
  readonly #upgraded = new Set<string>();

  runsNewCode({ id, incarnation }: NodeParts): boolean {
    // The first start of a node begins another history.
    if (incarnation === 1) this.#upgraded.delete(id);
    return this.#upgraded.has(id);
  }

  /** Pass it as `Subject.operate`. */
  readonly operate = (world: World): (() => void) => {
    const random = world.random.split('actor operator');
    this.isActive = true;
    const later = (minMs: number, maxMs: number, action: () => void): void =>
      void world.scheduler.schedule(() => this.isActive && action(), random.between(minMs, maxMs));
    const deploy = ([node, ...rest]: readonly string[]): void => {
      if (node !== undefined) later(300, 1800, () => this.#restartWithNewCode(world, node, () => deploy(rest)));
    };
    if (random.chance(600)) deploy(random.shuffle(world.members));
    if (random.chance(400)) later(800, 3500, () => jumpAhead(world, random));
    return () => {
      this.isActive = false;
    };
  };

  #restartWithNewCode(world: World, id: string, onEnd: () => void): void {
    const host = world.host(id);
    const { node } = host;
    this.#upgraded.add(id);
    if (node === undefined || !host.running || host.paused) return onEnd();
    const restart = (): void => {
      // A fault may have crashed the node meanwhile.
      if (host.node !== node) return;
      world.crash(id, 'kill');
      world.restart(id);
      onEnd();
    };
    const scheduleRestart = (): void => void world.scheduler.schedule(restart);
    node.stop$().subscribe({ complete: scheduleRestart, error: scheduleRestart });
  }
}

/** Sets all clocks forward, and then makes log time follow them. That fails if the log has no leader. */
const jumpAhead = (world: World, random: SeededRandom): void => {
  for (const host of world.hosts.values()) host.clockOffset += TIME_JUMP_MS;
  const resync = (): void => {
    for (const { node, running, paused } of world.hosts.values()) if (running && !paused) node?.resyncLogTime().catch(() => {});
  };
  world.scheduler.schedule(resync, random.between(0, RESYNC_DELAY_MS));
};
