/** The operator publishes a new network file while `vouchsafe run` or the app's delegate collects readings. */
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { createDelegateHome, grantDelegate } from '../../../core/features/delegates/creation.ts';
import { homeDocuments } from '../../../core/platform/home/home-documents.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { ServiceConnection } from '../../../core/platform/http/connection/service-connection.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { networkIn, renewedNetwork } from '../../../core/platform/network-file/renewal.ts';
import { addressesDocument } from '../../../core/platform/rules/network/network-addresses.ts';
import { runMember } from '../../../core/program/member/run/server.ts';
import { publishNetworkFile } from '../../../core/program/operator/changes/publishing.ts';
import { startDelegate } from '../../../electron/processes/delegate/service.ts';
import { freePortsInARow } from '../../kit/networks/story-network.ts';
import { startTradeNetwork, type TradeNetwork } from '../../kit/networks/trade-network.ts';
import { slowWrite } from '../../kit/sources/line-protocol.ts';

let net: TradeNetwork;

beforeAll(async () => {
  net = await startTradeNetwork();
});
afterAll(() => net.end());

async function publish(name: string): Promise<void> {
  const home = join(net.folder, 'network');
  const operator = await HomeStore.open(join(home, 'operator'), net.lock);
  const known = await renewedNetwork(home);
  await publishNetworkFile({ home, operator, known, intent: name, build: async (content) => ({ ...content, name }) });
  await operator.close();
  await net.wait(1);
}

/** Holds a machine's request open until the program is reopened. Then stops the program, which must end the source. */
async function writeAcrossRenewal({ call, stop }: { call: Call; stop(): Promise<void> }, expectRenewed: () => void): Promise<void> {
  const port = await freePortsInARow(1);
  try {
    const { token } = await call('source.add', { name: 'press', url: `influx://127.0.0.1:${port}` });
    const finish = await slowWrite({ port, token: token ?? '' });
    await publish(`Network ${Date.now()}`);
    await vi.waitFor(expectRenewed, { timeout: 100_000, interval: 250 });
    // A call waits for the new program.
    await call('source.list', {});
    const seconds = Math.floor(Date.now() / 1000);
    expect(await finish(`press heat=21 ${seconds}`)).toBe(204);
    expect(await call('source.get', { name: 'press' })).toMatchObject({ state: 'receiving', lastMs: seconds * 1000 });
  } finally {
    await stop();
  }
  await expect(slowWrite({ port, token: '' })).rejects.toMatchObject({ code: 'ECONNREFUSED' });
}

test("a delegate inherits its member's rules for addresses", async () => {
  await net.owner.addresses.allow(['storage.test:443']);
  const member = { openHome: net.owner, closing: new AbortController().signal, changed: vi.fn() };
  const home = join(net.folder, 'gateway');
  await createDelegateHome({ home, lock: net.lock }, await grantDelegate(member as never, { name: 'Gateway', coins: 10n ** 17n }));
  const store = await HomeStore.open(home, net.lock);
  onTestFinished(() => store.close());
  expect(await homeDocuments(store).load(addressesDocument)).toMatchObject({ allowed: ['storage.test:443'] });
});

test("the source of the app's delegate stays connected", async () => {
  const context = { signal: new AbortController().signal, onProgress: vi.fn() };
  const member = { openHome: net.owner, closing: context.signal, changed: vi.fn() };
  const grant = await grantDelegate(member as never, { name: 'App', coins: 10n ** 17n });
  const config = { home: join(net.folder, 'delegate'), key: new Uint8Array(32).fill(7), artifactFolder: net.folder, sampleFile: null };
  const notify = vi.fn();
  const { handlers, stop } = await startDelegate({ ...config, grant }, { main: { notify }, log: vi.fn() } as never);
  const call: Call = (name, request) => handlers[name]?.(request as never, context) as never;
  await writeAcrossRenewal({ call, stop }, () => {
    expect(notify).toHaveBeenCalledWith('renewed', {});
    expect(notify).toHaveBeenCalledWith('collecting', expect.objectContaining({ sources: 1, keepsAwake: true }));
  });
});

test('the source of `vouchsafe run` stays connected', async () => {
  await net.owner.renewNetwork(true);
  await net.owner.close();
  const log = vi.fn();
  const onFailure = vi.fn();
  const running = await runMember({ home: net.owner.home, lock: net.lock }, log, onFailure);
  await writeAcrossRenewal(running, () => expect(log).toHaveBeenCalledWith('network-renewed', {}));
  expect(onFailure).not.toHaveBeenCalled();
});

test('`vouchsafe run` follows a new file over a link that is too slow for the quick lookup of a command', async () => {
  // The authority may serve its last file for some more seconds, and that one must not count as new.
  await net.buyer.renewNetwork(true);
  const { requestJson } = ServiceConnection.prototype;
  const slowLink = vi.spyOn(ServiceConnection.prototype, 'requestJson');
  slowLink.mockImplementation(async function (this: ServiceConnection, request, schema) {
    if (request.path === '/v2/network') await delay(4000, undefined, { signal: request.signal });
    return requestJson.call(this, request, schema);
  });
  onTestFinished(() => slowLink.mockRestore());
  await publish('Network behind a satellite');
  await net.buyer.close();
  const log = vi.fn();
  const running = await runMember({ home: net.buyer.home, lock: net.lock }, log, vi.fn());
  onTestFinished(() => running.stop());
  await vi.waitFor(() => expect(log).toHaveBeenCalledWith('network-renewed', {}), { timeout: 100_000, interval: 250 });
  expect((await networkIn(net.buyer.home)).network.name).toBe('Network behind a satellite');
});
