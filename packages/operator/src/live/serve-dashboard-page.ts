import { createHash } from 'node:crypto';
import type { ServerResponse } from 'node:http';

/**
 * Loads the live dashboard's HTML, which `npm run build` generates. It is a module, so that bundlers include it. The relative path is valid
 * from both the sources and the compiled output.
 */
// @ts-expect-error The module is generated after compilation, and has no declarations.
const importPage = (): Promise<{ readonly html: string }> => import('../../page/live.js');

/** `GET /`: serves the page that displays the `GET /live` stream. */
export const page = async (response: ServerResponse, status = 200): Promise<void> => {
  const { html } = await importPage();
  const [, script = ''] = /<script[^>]*>(.*?)<\/script>/s.exec(html) ?? [];
  const hash = createHash('sha256').update(script).digest('base64');
  response
    .writeHead(status, {
      'content-type': 'text/html; charset=utf-8',
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      // The page may run only its own script. It contacts other nodes only to check whether they are up.
      'content-security-policy': `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'; connect-src 'self' http:; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
    })
    .end(html);
};
