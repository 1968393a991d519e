import { MIN_NODES, type Scenario } from '../history/scenario.js';

export interface Bookmark {
  readonly scene: Scenario;
  readonly time: number;
}

/** Encodes a scenario and a time as a URL fragment (the part after `#`). A rounded time could precede the last action. */
export const linkTo = ({ scene, time }: Bookmark): string => {
  const bytes = new TextEncoder().encode(JSON.stringify({ ...scene, time }));
  return bytes.toBase64({ alphabet: 'base64url', omitPadding: true });
};

/** Decodes a URL fragment. Throws a human-readable error if it does not contain a scenario. */
export const bookmarkOf = (link: string): Bookmark => {
  let value: unknown;
  try {
    const bytes = Uint8Array.fromBase64(link, { alphabet: 'base64url' });
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    throw new Error('this link is incomplete or damaged');
  }
  const { time, ...scene } = value as Scenario & { readonly time?: unknown };
  // Check only what the page needs to draw the scenario. The simulation worker validates the other fields.
  if (!Number.isInteger(scene.nodes) || scene.nodes < MIN_NODES || !Array.isArray(scene.acts))
    throw new Error('this link does not contain a scenario');
  return { scene, time: typeof time === 'number' && time >= 0 ? time : 0 };
};
