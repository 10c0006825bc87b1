/**
 * The judge can download a dataset if one proxy is honest, even if the other proxies lie, hang or send slowly.
 * It must also follow its policy.
 */

import { readFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { toHex } from '../../../../../core/base/bytes.ts';
import { pseudonymSigner } from '../../../../../core/platform/http/request-signature.ts';
import type { Network, TradeMarket } from '../../../../../core/platform/rules/network/network-file.ts';
import { systemRandom } from '../../../../../core/platform/system/system-random.ts';
import { judgePolicy } from '../../../../../core/program/policies/judge.ts';
import type { Complaints } from '../../../../../core/trade/judge/complaints.ts';
import { Judge, type JudgeOptions } from '../../../../../core/trade/judge/judge.ts';
import { saleFactsOf } from '../../../../../core/trade/rules/seals/sale-facts.ts';
import { paperNetwork } from '../../../../kit/networks/network-file.ts';
import { asService } from '../../../../kit/services/protocol.ts';
import {
  askOnChain,
  DAY,
  datasetKeyOf,
  MemoryTrade,
  marketOfOne,
  type RecordedDataset,
  recordDataset,
  setOffer,
} from '../../../../kit/services/sale-scene.ts';
import { createWorld, network, type World } from '../../../../kit/services/services-scene.ts';

let world: World;
let server: Server | undefined;
beforeEach(async () => {
  world = await createWorld();
});
afterEach(async () => {
  server?.closeAllConnections();
  server?.close();
  await world.end();
});

/** Returns a handler that serves the dataset's header and passes file requests to `file`. */
const responding =
  ({ encoded }: RecordedDataset, file: RequestListener): RequestListener =>
  (request, response) => {
    if (request.url?.startsWith('/v1/ciphertexts/')) return file(request, response);
    response.end(JSON.stringify({ version: 1, header: toHex(encoded.header), context: toHex(encoded.context) }));
  };

type Liar = (dataset: RecordedDataset, other: RecordedDataset) => RequestListener;

/** Judges the sale of a file of random bytes. The first proxy is `liar`, and the second is honest. */
async function judgeSale(liar: Liar, change: Partial<JudgeOptions>, offerText = '') {
  const { engine, publicParameters, clock } = world;
  const trade = new MemoryTrade();
  const dataset = recordDataset(world, publicParameters);
  const { url } = await world.startProxy();
  const client = await world.proxyClient(url, dataset.owner);
  await client.putHeader(dataset.record.headerHash, dataset.encoded.header, dataset.encoded.context);
  await client.uploadCiphertext(dataset.file);
  server = createServer(asService(liar(dataset, recordDataset(world, publicParameters))));
  await new Promise<void>((resolve) => server?.listen(0, '127.0.0.1', resolve));
  const { signingKey, messageKey } = await client.info();
  const proxy = { signingKey, messageKey, account: dataset.record.owner };
  const liarUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const market: TradeMarket = {
    ...marketOfOne(),
    proxies: [
      { ...proxy, index: 1, url: liarUrl, signingKey: `0x${'11'.repeat(32)}` },
      { ...proxy, index: 2, url },
    ],
  };

  const asked = askOnChain(world, trade);
  const offerId = setOffer(trade, dataset, asked, 'sold', trade.now + DAY);
  const listed = { ...paperNetwork, contracts: { ...paperNetwork.contracts, ...network } } as unknown as Network;
  const facts = saleFactsOf(listed, dataset.record, { words: '', requirementHash: 1n }, { offerId, answer: 0n, words: offerText });
  const complaint = { datasetKey: datasetKeyOf(world, dataset), innerKey: null };
  const complaints = { stored: async () => ({ complaint, facts, market: market.address }) } as unknown as Complaints;
  const options = {
    policy: judgePolicy,
    engine,
    parameters: publicParameters,
    followed: { network: listed },
    access: { toJudge: async (offers: unknown) => offers },
    signer: pseudonymSigner(asked.buyer),
    verdicts: { stored: async () => undefined },
    trade: trade.readerOf(market),
    folder: join(world.folder, 'judge'),
    clock,
    random: systemRandom,
    log: () => undefined,
    ...change,
  } as unknown as JudgeOptions;
  const judge = new Judge(options, complaints);
  return judge.judge(offerId).finally(() => judge.stop());
}

test.each<[string, Liar]>([
  ['sends the wrong header', (_, other) => responding(other, () => undefined)],
  [
    'sends the wrong file',
    (dataset) =>
      responding(dataset, (_, response) => {
        response.writeHead(206).end(new Uint8Array(dataset.file.bytes));
      }),
  ],
  [
    'sends slowly',
    (dataset) =>
      responding(dataset, (_, response) => {
        response.writeHead(206).write(readFileSync(dataset.file.path).subarray(0, 1));
      }),
  ],
  ['sends invalid JSON', () => (_, response) => response.end('<html>')],
])('the judge gets the header and the file although the first proxy %s', async (manner, liar) => {
  // The file consists of random bytes, so the judge fails to decrypt it. That is step 2 of the judge's check (docs/spec/trade.md).
  // The judge reaches step 2 only after it has downloaded both the header and the file.
  expect(await judgeSale(liar, manner === 'sends slowly' ? { patienceMs: () => 5000 } : {})).toMatchObject({ ok: false, step: 2 });
});

const failing: Liar = () => (_, response) => response.end();

test('a check that ends without a result, as at the memory limit, gives no verdict', async () => {
  const policy = { ...judgePolicy, thread: new URL('data:text/javascript,process.exit(1)') };
  await expect(judgeSale(failing, { policy })).rejects.toThrow('without a verdict');
});

test('the check gets the rows that the offer states as its bound', async () => {
  const script = `import { parentPort, workerData } from 'node:worker_threads';
    parentPort.postMessage({ ok: false, step: 3, reason: String(workerData.expected.bound?.rowsMax) });`;
  const policy = { ...judgePolicy, thread: new URL(`data:text/javascript,${encodeURIComponent(script)}`) };
  const offerText = JSON.stringify({ extent: { rows: 60, period: null } });
  expect(await judgeSale(failing, { policy }, offerText)).toMatchObject({ reason: '60' });
});

test("the policy's thread gets the claims that the policy has read, and decides", async () => {
  const script = `import { parentPort, workerData } from 'node:worker_threads';
    parentPort.postMessage({ ok: false, step: 4, reason: workerData.claims });`;
  const policy = { ...judgePolicy, claimsIn: () => 'a claim', thread: new URL(`data:text/javascript,${encodeURIComponent(script)}`) };
  expect(await judgeSale(failing, { policy })).toEqual({ ok: false, step: 4, reason: 'a claim' });
});
