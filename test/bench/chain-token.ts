/**
 * Measures what a token adds to a read of the chain. Two endpoints behind a front each differ only in the gate.
 * The read does no work in the ledger, so every real read has a smaller ratio.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { ChainGate } from '../../core/network/validator/chain-gate.ts';
import { ChainAccess } from '../../core/platform/chain/connection/chain-access.ts';
import { ChainProvider } from '../../core/platform/chain/connection/ethers-provider.ts';
import { keySigner } from '../../core/platform/http/request-signature.ts';
import { startFront } from '../../core/platform/http/server/front.ts';
import { startJsonRpcServer } from '../../core/platform/ledger/json-rpc-server.ts';
import { median } from '../../core/platform/network-file/validator-survey.ts';
import { chainToken } from '../../core/platform/rules/chain/chain-access.ts';
import { sleep } from '../../core/platform/system/polling.ts';
import { systemClock } from '../../core/platform/system/system-clock.ts';
import { foundedState, paperCompany, withContent } from '../kit/nodes/plan-scene.ts';
import { asService } from '../kit/services/protocol.ts';

const READS = 3000;
/** Keeps the reads below the rate limit of one address. */
const PAUSE_MS = 5;

const maker = paperCompany('Maker');
const gate = new ChainGate(systemClock);
const { file } = withContent(foundedState([maker, paperCompany('Birch')]), { closed: true });
gate.update({ networkFile: file, card: JSON.stringify(maker.card) });

let tokens = 0;
const issuer = createServer(
  asService((_, response) => {
    tokens++;
    response.end(JSON.stringify({ version: 3, token: chainToken(maker.keys.requestKey, Date.now()) }));
  }),
);
await once(issuer.listen(0, '127.0.0.1'), 'listening');

async function startEndpoint(withGate: ChainGate | undefined) {
  const methods = new Map([['vouchsafe_head', () => ({ hash: `0x${'1'.repeat(64)}` })]]);
  const handler = { methods, pause: async () => undefined, onFailure: () => undefined };
  const listen = { host: '127.0.0.1', port: 0, front: { urls: [] } };
  const chain = (await startJsonRpcServer({ listen, handler, gate: withGate })).url;
  const routes = { chain, authority: `http://127.0.0.1:${(issuer.address() as AddressInfo).port}`, storage: [] };
  const front = await startFront({ host: '127.0.0.1', port: 0, certificates: [], card: async () => null, routes, log: () => undefined });
  const provider = new ChainProvider([`${front.url}/chain`], 1, { access: new ChainAccess(() => [keySigner(maker.keys.requestKey)]) });
  return { provider, times: [] as number[] };
}

const open = await startEndpoint(undefined);
const closed = await startEndpoint(gate);
for (let read = 0; read < READS; read++) {
  for (const { provider, times } of read % 2 === 0 ? [open, closed] : [closed, open]) {
    const begunMs = performance.now();
    await provider._send({ jsonrpc: '2.0', id: 0, method: 'vouchsafe_head', params: [] });
    times.push(performance.now() - begunMs);
  }
  await sleep(PAUSE_MS, {});
}

if (tokens === 0) throw new Error('the closed endpoint has asked for no token');
const [openMs, closedMs] = [open, closed].map(({ times }) => median(times)) as [number, number];
const result = `${(closedMs / openMs).toFixed(2)} times as long`;
process.stdout.write(`A read with a token: ${result} (goal: 1.10); ${closedMs.toFixed(3)} ms against ${openMs.toFixed(3)} ms\n`);
process.exit(0);
