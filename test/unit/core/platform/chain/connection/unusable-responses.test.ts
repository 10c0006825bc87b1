/** Tests unusable answers from nodes and services, such as a login page, a gateway error or the error of a lagging node. */

import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { Hex } from '../../../../../../core/base/bytes.ts';
import { say } from '../../../../../../core/base/sentence.ts';
import { ChainProvider } from '../../../../../../core/platform/chain/connection/ethers-provider.ts';
import { ChainIndex } from '../../../../../../core/platform/chain/index/chain-index.ts';
import { firstMarketCredit } from '../../../../../../core/platform/chain/index/first-market-credit.ts';
import { EthersTransactionSender } from '../../../../../../core/platform/chain/transactions/ethers-transaction-sender.ts';
import { readCertificate } from '../../../../../../core/platform/http/certificates/service-certificate.ts';
import { ServiceConnection } from '../../../../../../core/platform/http/connection/service-connection.ts';
import type { SignedTransaction } from '../../../../../../core/platform/rules/chain/chain.ts';
import { systemClock } from '../../../../../../core/platform/system/system-clock.ts';
import { systemRandom } from '../../../../../../core/platform/system/system-random.ts';
import { writeCertificate } from '../../../../../kit/services/certificate.ts';
import { codeOf } from '../../../../../kit/services/services-scene.ts';

const account: Hex = `0x${'11'.repeat(20)}`;
const contracts = { entityRegistry: account, dataRecords: account, groth16Verifier: account, sharingMarket: account };

/** A dummy transaction. The tests need only its hash and its account. */
const signed: SignedTransaction = { raw: '0x', hash: `0x${'22'.repeat(32)}`, from: account, nonce: 0 };

let server: Server | undefined;
afterEach(() => {
  server?.closeAllConnections();
  server?.close();
});

/** Starts a server that always answers with `status` and `body`. If `body` contains `"id":0`, the server inserts the request's id there. */
async function responding(status: number, body: string): Promise<string> {
  server = createServer(async (request, response) => {
    const asked = (await request.toArray()).join('');
    response.writeHead(status).end(body.replace('"id":0', `"id":${asked === '' ? 0 : (JSON.parse(asked) as { id: number }).id}`));
  });
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  ['a login page', 200, '<html>Please log in</html>'],
  ['a gateway error', 502, '<html>Bad gateway</html>'],
  ['the error of a lagging node', 200, '{"jsonrpc":"2.0","id":0,"error":{"code":-32000,"message":"header not found"}}'],
  ['a null result', 200, '{"jsonrpc":"2.0","id":0,"result":null}'],
  ['a result that is not hexadecimal', 200, '{"jsonrpc":"2.0","id":0,"result":"none"}'],
])('the chain client reports %s as CHAIN_UNREACHABLE', async (_, status, body) => {
  const provider = new ChainProvider([await responding(status, body)], 5);
  try {
    const index = new ChainIndex(provider, { network: { contracts, markets: [], chain: { chainId: 5, confirmations: 0 } } }, null);
    const sender = new EthersTransactionSender(provider, contracts, 0);
    expect(await codeOf(index.offers({}))).toBe('CHAIN_UNREACHABLE');
    expect(await codeOf(firstMarketCredit(index, account))).toBe('CHAIN_UNREACHABLE');
    expect(await codeOf(sender.nextNonce(account))).toBe('CHAIN_UNREACHABLE');
    const call = { contract: 'sharingMarket', method: 'reclaim', arguments: [signed.hash] } as const;
    expect(await codeOf(sender.prepare(call, new Uint8Array(32).fill(1), 0))).toBe('CHAIN_UNREACHABLE');
    expect(await codeOf(sender.deliver(signed))).toBe('CHAIN_UNREACHABLE');
  } finally {
    provider.destroy();
  }
});

test.each([
  [502, '<html>Bad gateway</html>', 'SERVICE_UNREACHABLE'],
  [408, '', 'SERVICE_UNREACHABLE'],
  [503, '', 'SERVICE_UNREACHABLE'],
  [404, '<html>Not found</html>', 'SERVICE_ANSWER_MALFORMED'],
  [503, '{"error":{"code":"SERVICE_BUSY","what":"","consequence":"","remedy":""}}', 'SERVICE_BUSY'],
])('the service client reports status %i with %j as %s', async (status, body, code) => {
  const url = await responding(status, body);
  const connection = new ServiceConnection({ url, serviceName: say`proxy ${1}`, clock: systemClock, random: systemRandom });
  expect(await codeOf(connection.request({ method: 'GET', path: '/v1/info' }))).toBe(code);
});

test('the chain client and the service client report a rejected certificate', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'unusable-answers-'));
  const files = writeCertificate(folder);
  server = createSecureServer(readCertificate(files));
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  const url = `https://localhost:${(server.address() as AddressInfo).port}`;
  const provider = new ChainProvider([url], 5);
  try {
    const sender = new EthersTransactionSender(provider, contracts, 0);
    const refusal = (code: string) => ({ code, message: expect.stringMatching(/does not answer: .*certificate/) });
    await expect(sender.nextNonce(account)).rejects.toMatchObject(refusal('CHAIN_UNREACHABLE'));
    const service = new ServiceConnection({ url, serviceName: say`PKG`, clock: systemClock, random: systemRandom });
    await expect(service.exchange({ method: 'GET', path: '/' })).rejects.toMatchObject(refusal('SERVICE_UNREACHABLE'));
  } finally {
    provider.destroy();
    rmSync(folder, { recursive: true });
  }
});
