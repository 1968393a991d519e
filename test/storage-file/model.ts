import type { Recovered } from '@synod/core/storage';
import { expect } from 'vitest';

/** A reference model of the writes that a storage received and acknowledged. */
export class Model {
  readonly appended: { readonly role: string; readonly content: string }[] = [];
  acknowledged = 0;
  readonly checkpoints = new Map<string, { covers: number; content: string; acknowledged: boolean }[]>();

  check(recovered: Recovered): void {
    const { position, roles } = recovered;
    expect(position).toBeGreaterThanOrEqual(this.acknowledged);
    expect(position).toBeLessThanOrEqual(this.appended.length);
    for (const role of new Set([...this.appended.map(({ role }) => role), ...this.checkpoints.keys(), ...roles.keys()])) {
      const found = roles.get(role);
      const checkpoint = found?.checkpoint && Buffer.concat([...found.checkpoint]).toString();
      const made = this.checkpoints.get(role) ?? [];
      const used = made.findIndex(({ content }) => content === checkpoint);
      if (checkpoint !== undefined) expect(used, `a checkpoint of ${role} that was never made`).toBeGreaterThanOrEqual(0);
      expect(used, `the newest checkpoint of ${role}`).toBeGreaterThanOrEqual(made.findLastIndex(({ acknowledged }) => acknowledged));
      const covers = made[used]?.covers ?? 0;
      const expected = this.appended.flatMap((one, at) => (one.role === role && at >= covers && at < position ? [one.content] : []));
      expect([...(found?.records ?? [])].map((bytes) => Buffer.from(bytes).toString())).toEqual(expected);
      made.splice(0, made.length, ...(made[used] ? [{ ...made[used], acknowledged: true }] : []));
    }
    // Recovered records count as acknowledged from now on.
    this.appended.length = position;
    this.acknowledged = position;
  }
}
