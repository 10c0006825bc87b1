/** A contribution survives a host that is busy for a moment. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { say } from '../../../../../core/base/sentence.ts';
import { CeremonyClient } from '../../../../../core/platform/clients/ceremony.ts';
import { ServiceConnection } from '../../../../../core/platform/http/connection/service-connection.ts';
import { systemClock } from '../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { asService } from '../../../../kit/services/protocol.ts';

/** Starts a host that refuses the first request with `code`, and accepts all others. */
async function hostRefusingOnce(code: string) {
  const paths: unknown[] = [];
  const error = { code, what: 'Not now.', consequence: 'Nothing was changed.', remedy: 'Try again.' };
  const server = createServer(
    asService((request, response) => {
      const isFirst = paths.push(request.url) === 1;
      response.writeHead(isFirst ? 503 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(isFirst ? { error } : null));
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connection = new ServiceConnection({ url, serviceName: say`network`, clock: systemClock, random: systemRandom });
  return { paths, client: new CeremonyClient(connection) };
}

test('asks a busy host again whether it has accepted the contribution', async () => {
  const { paths, client } = await hostRefusingOnce('SERVICE_BUSY');
  await client.complete('contribute');
  expect(paths).toEqual(Array(2).fill('/v3/ceremony/contribute'));
});

test('sends a chunk again that a busy host has refused', async () => {
  const { paths, client } = await hostRefusingOnce('SERVICE_BUSY');
  await client.upload('0x01', [{ path: import.meta.filename, sha256: '0x02', bytes: 1 }], {});
  expect(paths).toEqual(Array(2).fill('/v3/ceremony/uploads/0/0'));
});

test('reports any other refusal at once', async () => {
  const { client } = await hostRefusingOnce('CEREMONY_TURN_ENDED');
  await expect(client.complete('contribute')).rejects.toMatchObject({ code: 'CEREMONY_TURN_ENDED' });
});
