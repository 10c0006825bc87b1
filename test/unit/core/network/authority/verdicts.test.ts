/** Checks that one dishonest judge cannot delay or change the verdict of another judge. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Approvals } from '../../../../../core/network/authority/approvals.ts';
import type { AuthorityContext } from '../../../../../core/network/authority/context.ts';
import { Signatures } from '../../../../../core/network/authority/signatures.ts';
import { Verdicts, verdictCall } from '../../../../../core/network/authority/verdicts.ts';
import { type AuthoritiesCall, signCall } from '../../../../../core/platform/rules/authorities/calls.ts';
import type { TradeOffer } from '../../../../../core/platform/rules/market/market.ts';
import { readNetworkFile } from '../../../../../core/platform/rules/network/network-file.ts';
import { paperNetwork, repeated } from '../../../../kit/networks/network-file.ts';
import { ChangeScene, type Company } from '../../../../kit/services/change-scene.ts';
import { asService } from '../../../../kit/services/protocol.ts';

const offer = { offerId: 1n, market: repeated('0a', 20), state: 'sold', dueAt: 2_000_000_000n } as TradeOffer;
const paid = verdictCall(offer, false);
const domain = { chainId: BigInt(paperNetwork.chain.chainId), contract: repeated('aa', 20) };

type Conduct = 'agrees' | 'signs both verdicts' | 'stalls';

async function serve({ card, keys }: Company, conduct: Conduct): Promise<void> {
  const server = createServer(
    asService(async (request, response) => {
      const { call } = (await json(request)) as { call: AuthoritiesCall };
      if (conduct === 'stalls') response.write('{');
      else if (conduct === 'agrees' && call.data !== paid.data) response.writeHead(403).end();
      else response.end(JSON.stringify({ version: 3, signature: signCall(keys.account, domain, call) }));
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  card.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each<[Conduct, string[]]>([
  ['signs both verdicts', ['Company 3']],
  ['stalls', []],
])('two judges send their verdict although the third %s', { timeout: 30_000 }, async (conduct, named) => {
  const scene = new ChangeScene('verdicts');
  const own = await scene.newCompany();
  await serve(await scene.newCompany(), 'agrees');
  await serve(await scene.newCompany(), conduct);
  scene.deploy(scene.companies);
  const perform = vi.fn();
  const log = vi.fn();
  const context = {
    ...own,
    log,
    clock: { nowMs: () => scene.state.blockSeconds * 1000 },
    outbox: { perform },
    followed: readNetworkFile(scene.fileWith(scene.companies)),
    authorities: { state: async () => scene.state, isMade: async () => false },
    trade: { offer: async () => offer },
    provider: { getBalance: async () => 10n ** 18n },
  } as unknown as AuthorityContext;
  await new Verdicts(context, new Signatures(context, new Approvals(context))).send(offer.offerId, { ok: true });
  expect(perform.mock.calls.map(([, , made]) => made.arguments[0])).toEqual([paid]);
  expect(log.mock.calls.flatMap(([{ event, data }]) => (event === 'judge-disagrees' ? data.company : []))).toEqual(named);
});
