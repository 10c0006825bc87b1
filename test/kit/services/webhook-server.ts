/** A chat service's webhook on a loopback port, for the duration of one test. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { onTestFinished } from 'vitest';
import type { PostedChange } from '../../../core/platform/monitoring/webhook-body.ts';

export const webhookToken = 'secret-token-4711';

export async function startWebhookServer() {
  const posts: { text: string; sender: string; changes: PostedChange[] }[] = [];
  const server = createServer(async (request, response) => {
    const body = (await json(request)) as (typeof posts)[number];
    hook.requests++;
    const status = hook.statusFor(body.text) ?? hook.status;
    if (status === 200) posts.push(body);
    // Some services repeat the path in their errors.
    if (status === 0) response.destroy();
    else response.writeHead(status, { location: `${hook.url}/moved`, ...hook.headers }).end(request.url);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const hook = {
    host,
    url: `http://${host}/hooks/${webhookToken}`,
    /** The status of the next responses. With 0, the connection breaks. */
    status: 200,
    /** Overrides the status for one message. */
    statusFor: (_text: string): number | undefined => undefined,
    /** Further headers of the next responses. */
    headers: {} as Record<string, string>,
    requests: 0,
    posts,
    changes: () => posts.flatMap(({ changes }) => changes),
  };
  return hook;
}
