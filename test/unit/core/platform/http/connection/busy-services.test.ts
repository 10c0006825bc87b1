/** Tests how transfers and retries keep the pause that a busy service asks for. Each pause passes at once, on a virtual clock. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { say } from '../../../../../../core/base/sentence.ts';
import { downloadFile } from '../../../../../../core/platform/http/connection/resumable-download.ts';
import { uploadFile } from '../../../../../../core/platform/http/connection/resumable-upload.ts';
import { ServiceConnection } from '../../../../../../core/platform/http/connection/service-connection.ts';
import type { RequestSigner } from '../../../../../../core/platform/http/request-signature.ts';
import { verdictOf } from '../../../../../../core/platform/member/work/agenda/schedule.ts';
import { retry } from '../../../../../../core/platform/system/polling.ts';
import { systemClock, systemTimers } from '../../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { asService } from '../../../../../kit/services/protocol.ts';

const folder = mkdtempSync(join(tmpdir(), 'vouchsafe-busy-'));
const content = Buffer.from('readings');
const file = { bytes: content.length, sha256: `0x${createHash('sha256').update(content).digest('hex')}` } as const;
const source = join(folder, 'source');
const destination = join(folder, 'destination');
writeFileSync(source, content);
afterAll(() => rmSync(folder, { recursive: true }));

/** The methods of the requests, and the lengths of the pauses between them. */
let steps: (string | number)[];
beforeEach(() => {
  steps = [];
  rmSync(destination, { force: true });
  vi.useFakeTimers({ toFake: ['performance', 'Date'], now: Date.parse('2026-11-06T08:00:00Z') });
  vi.spyOn(systemTimers, 'after').mockImplementation((ms, end) => {
    steps.push(ms);
    vi.advanceTimersByTime(ms);
    const soon = setImmediate(end);
    return () => clearImmediate(soon);
  });
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
});

/** Starts a service that refuses the first `times` requests with this method, and otherwise takes or sends the file. */
async function busyService(busyMethod: string, pause: string, times = 1): Promise<ServiceConnection> {
  let refusals = 0;
  const server = createServer(
    asService(({ method = '' }, response) => {
      steps.push(method);
      if (method === busyMethod && refusals++ < times) response.writeHead(503, { 'retry-after': pause }).end();
      else if (method === 'GET') response.writeHead(206).end(content);
      else response.writeHead(204, { 'upload-length': file.bytes, 'upload-offset': method === 'HEAD' ? 0 : file.bytes }).end();
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return new ServiceConnection({ url, serviceName: say`network`, clock: systemClock, random: systemRandom });
}

// This service checks no signature, and the connection sends a request without a signer unsigned.
const signer = undefined as unknown as RequestSigner;
const upload = (service: ServiceConnection, signal?: AbortSignal) =>
  uploadFile(service, { ...file, file: source, uploadId: 'id', signer, signal });
const download = (service: ServiceConnection, signal?: AbortSignal) =>
  downloadFile(service, { ...file, path: '/v1/file', destination, signal });

test.each(['20', 'Fri, 06 Nov 2026 08:00:20 GMT'])('a download waits as "Retry-After: %s" asks', async (pause) => {
  await download(await busyService('GET', pause));
  expect(steps).toEqual(['GET', 20_000, 'GET']);
  expect(readFileSync(destination)).toEqual(content);
});

test('an upload waits as long as the service asks', async () => {
  await upload(await busyService('PATCH', '10', 2));
  expect(steps).toEqual(['HEAD', 'PATCH', 10_000, 'PATCH', 10_000, 'PATCH']);
});

test('an upload gives up within a minute, and sends nothing more', async () => {
  await expect(upload(await busyService('HEAD', '40', 9))).rejects.toMatchObject({ code: 'SERVICE_BUSY' });
  expect(steps).toEqual(['HEAD', 40_000, 'HEAD']);
});

test('a download does not wait long if another service has the file', async () => {
  const failing = downloadFile(await busyService('GET', '20'), { ...file, path: '/v1/file', destination, givesUpIfSlow: true });
  await expect(failing).rejects.toMatchObject({ code: 'SERVICE_BUSY' });
  expect(steps).toEqual(['GET']);
});

test.each([
  ['HEAD', upload],
  ['GET', download],
])('a transfer can be cancelled in the pause after %s', async (method, transfer) => {
  const cancelled = new AbortController();
  vi.mocked(systemTimers.after).mockImplementation(() => {
    setImmediate(() => cancelled.abort('cancelled'));
    return () => undefined;
  });
  await expect(transfer(await busyService(method, '20'), cancelled.signal)).rejects.toBe('cancelled');
  expect(steps).toEqual([method]);
});

test('a retry and a job keep a longer pause, up to a minute', async () => {
  const service = await busyService('GET', '86400', 2);
  const ask = () => service.request({ method: 'GET', path: '/v1/file' });
  const error = await ask().catch((failure: unknown) => failure);
  expect(verdictOf({ kind: 'error', error }, 0).againMs).toBe(60_000);
  await retry(ask, () => true, { everyMs: 100 });
  expect(steps).toEqual(['GET', 'GET', 60_000, 'GET']);
});
