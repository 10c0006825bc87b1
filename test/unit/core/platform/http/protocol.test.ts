/** Clients and services compare their protocol numbers. */
import { once } from 'node:events';
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import type { AppError } from '../../../../../core/base/app-error.ts';
import { protocol } from '../../../../../core/base/release.ts';
import { say } from '../../../../../core/base/sentence.ts';
import { ServiceConnection } from '../../../../../core/platform/http/connection/service-connection.ts';
import { createHttpServer, defaultHttpLimits, startHttpService } from '../../../../../core/platform/http/server/http-service.ts';
import { verdictOf } from '../../../../../core/platform/member/work/agenda/schedule.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';

const refusal = JSON.stringify({ error: { code: 'NOT_FOUND', what: '', consequence: '', remedy: '' } });
const numbered = (number: number) => ({ 'vouchsafe-protocol': number });

async function connectToServer(status: number, headers: OutgoingHttpHeaders, body = '') {
  const server = createServer((_, response) => response.writeHead(status, headers).end(body)).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return new ServiceConnection({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, serviceName: say`node` });
}

test.each([
  ['a higher number', 200, numbered(protocol + 1), '', 'PROGRAM_OUTDATED'],
  ['a lower number', 200, numbered(protocol - 1), '', 'SERVICE_OUTDATED'],
  ['no number', 200, {}, '{}', 'SERVICE_OUTDATED'],
  ['a refusal without a number', 404, {}, refusal, 'SERVICE_OUTDATED'],
  ["a front's 502", 502, {}, '', 'SERVICE_UNREACHABLE'],
  ['a web page', 200, { 'content-type': 'text/html' }, '<html>', 'SERVICE_ANSWER_MALFORMED'],
])('a client reports %s, and a job waits', async (_, status, headers, body, code) => {
  const connection = await connectToServer(status, headers, body);
  const error: AppError = await connection.requestJson({ method: 'GET', path: '/v2/network' }, z.never()).catch((thrown) => thrown);
  expect(error.code).toBe(code);
  expect(verdictOf({ kind: 'error', error }, 0).state).toBe('waiting-for-network');
});

test.each(['/v1/info', '/node'])('a client reads %s with any number, unless it asks for the comparison', async (path) => {
  const connection = await connectToServer(200, numbered(protocol + 1));
  expect(await connection.request({ method: 'GET', path })).toMatchObject({ status: 200 });
  await expect(connection.request({ method: 'GET', path, checksProtocol: true })).rejects.toMatchObject({ code: 'PROGRAM_OUTDATED' });
});

test.each([
  ['/v2/work', { 'vouchsafe-access': `${protocol}`, signature: 'x' }, 'done'],
  ['/v2/work', { 'vouchsafe-access': `${protocol - 1}` }, 'PROGRAM_OUTDATED'],
  ['/v2/work', { 'vouchsafe-access': `${protocol + 1}` }, 'SERVICE_OUTDATED'],
  ['/v2/work', { 'vouchsafe-access': 'junk' }, 'PROGRAM_OUTDATED'],
  ['/v2/work', { signature: 'x' }, 'PROGRAM_OUTDATED'],
  ['/v2/work', {}, 'done'],
  ['/v2/unknown', { 'vouchsafe-access': `${protocol + 1}` }, 'SERVICE_OUTDATED'],
  ['/v1/info', { 'vouchsafe-access': `${protocol - 1}` }, 'done'],
])('a service answers %s with the headers %j with %s, and with its own number', async (path, headers, outcome) => {
  const listen = { host: '127.0.0.1', port: 0 };
  const options = { name: say`node`, listen, limits: defaultHttpLimits, clock: systemClock, log: () => undefined, statuses: {} };
  const app = createHttpServer(options);
  for (const route of ['/v2/work', '/v1/info']) app.get(route, async () => 'done');
  const service = await startHttpService(app, options, async () => undefined);
  onTestFinished(service.stop);
  const response = await fetch(`${service.url}${path}`, { headers });
  expect(await response.text()).toContain(outcome);
  expect(response.headers.get('vouchsafe-protocol')).toBe(`${protocol}`);
});
