/** Tests requests to hosts that never answer, or that ask for a pause. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { say } from '../../../../../../core/base/sentence.ts';
import { ServiceConnection } from '../../../../../../core/platform/http/connection/service-connection.ts';
import { askAll, askFirst } from '../../../../../../core/platform/http/connection/several-hosts.ts';
import { resultsOf } from '../../../../../../core/platform/rules/messages/service-ports.ts';
import { systemClock } from '../../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { responseTimeout } from '../../../../../../core/platform/system/timeout.ts';
import { asService } from '../../../../../kit/services/protocol.ts';

/** The connection's own timeout is longer than the test's, so a test fails if it waits for a silent host. */
async function hostThat(listener: RequestListener, timeoutMs = 3_600_000): Promise<ServiceConnection> {
  const server = createServer(asService(listener));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return new ServiceConnection({ url, serviceName: say`network`, clock: systemClock, random: systemRandom, timeoutMs });
}

const silent = () => hostThat(() => undefined);
const quick = () => hostThat((_, response) => response.end());
const ask = async (host: ServiceConnection, signal?: AbortSignal) =>
  (await host.request({ method: 'GET', path: '/v1/work', isSlow: true, signal })).status;

test('with a quorum, gives up on a silent service, but waits for a slow one', async () => {
  const slow = await hostThat(({ url }, response) => setTimeout(() => response.end(), url === '/v1/work' ? 2_000 : 0));
  const hosts = [await silent(), slow, await quick()];
  const hasQuorum = (successes: number) => successes >= 1;
  const responses = [];
  for await (const response of resultsOf(hosts, (host) => ask(host), hasQuorum)) responses[response.position] = response;
  expect(responses).toMatchObject([{ failure: { code: 'SERVICE_UNREACHABLE' } }, { value: 200 }, { value: 200 }]);
});

/** Blocks this thread, as a long computation or a suspension would. */
function stall(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

test('a stall of our own process that outlasts the timeouts does not fail a request', async () => {
  const host = await hostThat((_, response) => {
    stall(1_200);
    response.end();
  }, 1_000);
  expect(await ask(host, responseTimeout(1_000))).toBe(200);
});

test('a request to a silent host ends at either timeout', async () => {
  await expect(ask(await hostThat(() => undefined, 50))).rejects.toMatchObject({ code: 'SERVICE_UNREACHABLE' });
  await expect(ask(await silent(), responseTimeout(50))).rejects.toMatchObject({ name: 'TimeoutError' });
});

test('a survey reports a silent host as unreachable', async () => {
  expect(await askAll([await silent(), await quick()], ask)).toMatchObject([{ reason: { code: 'SERVICE_UNREACHABLE' } }, { value: 200 }]);
});

test('takes the answer of a later host if the first one is silent', async () => {
  expect((await askFirst([await silent(), await silent(), await quick()], ask)).found).toBe(200);
});

test('asks no other host if the first one answers', async () => {
  const asked: string[] = [];
  await askFirst(['first', 'second'], async (host) => asked.push(host));
  expect(asked).toEqual(['first']);
});

test.each(['3600', '0', '-1', '0.001', 'soon', ''])('does not repeat a request if the host asks for the pause "%s"', async (pause) => {
  let requests = 0;
  const host = await hostThat((_, response) => {
    requests++;
    response.writeHead(429, { 'retry-after': pause }).end();
  });
  expect(await host.exchange({ method: 'GET', path: '/v1/work' })).toMatchObject({ status: 429 });
  expect(requests).toBe(1);
});

test('gives up on a host that asks for one pause after another', async () => {
  const host = await hostThat((_, response) => response.writeHead(429, { 'retry-after': '1' }).end(), 3_000);
  expect(await host.exchange({ method: 'GET', path: '/v1/work' })).toMatchObject({ status: 429 });
});

test('sends nothing more after a cancelled pause', async () => {
  const cancelled = new AbortController();
  let requests = 0;
  const host = await hostThat((_, response) => {
    requests++;
    response.writeHead(429, { 'retry-after': '5' }).end(() => setTimeout(() => cancelled.abort('cancelled'), 100));
  });
  await expect(ask(host, cancelled.signal)).rejects.toBe('cancelled');
  expect(requests).toBe(1);
});
