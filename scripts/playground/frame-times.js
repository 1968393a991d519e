/** Measures the playground's frame times, with seven nodes at the default playback speed. */

/** Duration in ms of the measurement, and of the warm-up before it. */
const WARMS = 3000;
const LASTS = 10_000;
/** Duration in ms of a frame at 60 frames a second. */
const FRAME = 1000 / 60;

/** A client proposes every two seconds of real time, so that messages are always in flight. */
const scene = {
  protocol: 'multi-paxos',
  nodes: 7,
  seed: 1,
  time: 850,
  acts: Array.from({ length: 20 }, (_, i) => ({ at: 800 + 30 * i, do: 'propose', node: 'abcdefg'[i % 7], text: `text ${i}` })),
};

const measure = (lasts) =>
  new Promise((done) => {
    const times = [];
    const show = (now) => {
      times.push(now);
      if (now - times[0] < lasts) requestAnimationFrame(show);
      else done(times);
    };
    requestAnimationFrame(show);
  });

/** Measures in a Playwright `page`, and returns the report. */
export const frameTimes = async (page, url) => {
  await page.goto(`${url}#${Buffer.from(JSON.stringify(scene)).toString('base64url')}`);
  await page.getByRole('button', { name: /^node a/ }).waitFor();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Performance.enable', { timeDomain: 'threadTicks' });
  /** Returns the CPU time of the page's main thread, in seconds. */
  const worked = async () => (await devtools.send('Performance.getMetrics')).metrics.find(({ name }) => name === 'TaskDuration').value;
  await page.getByRole('button', { name: 'play', exact: true }).click();
  await page.waitForTimeout(WARMS);
  const before = await worked();
  const times = await page.evaluate(measure, LASTS);
  const work = ((await worked()) - before) * 1000;
  const frames = times.slice(1).map((at, i) => at - times[i]);
  const sorted = frames.toSorted((a, b) => a - b);
  const part = (share) => `${sorted[Math.floor(share * (sorted.length - 1))].toFixed(1)} ms`;
  const dropped = frames.reduce((sum, frame) => sum + Math.max(0, Math.round(frame / FRAME) - 1), 0);
  return [
    `${frames.length} frames in ${(LASTS / 1000).toFixed()} s: p50 ${part(0.5)}, p99 ${part(0.99)}, ${dropped} dropped`,
    `the page works ${(work / frames.length).toFixed(1)} ms for a frame, of ${FRAME.toFixed(1)} ms`,
  ].join('\n');
};
