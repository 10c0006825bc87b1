/** The operator publishes a new network file while `vouchsafe run` collects readings. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { HomeStore } from '../../core/adapters/home/home-store.ts';
import { runMember } from '../../core/services/member/running/server.ts';
import { renewedNetwork } from '../../core/services/network/renewal.ts';
import { publishNetworkFile } from '../../core/services/operator/changes/publishing.ts';
import { sendLines, slowWrite } from '../kit/line-protocol.ts';
import { freePortsInARow } from '../kit/story-network.ts';
import { startTradeNetwork } from '../kit/trade-network.ts';
import { memberAt } from '../kit/typing-member.ts';

test('a new network file leaves a source connected, and a stop ends it', async () => {
  const net = await startTradeNetwork();
  onTestFinished(() => net.end());
  await net.owner.close();
  const failures: unknown[] = [];
  const running = await runMember(
    { home: net.owner.home, lock: net.lock },
    () => undefined,
    (error) => failures.push(error),
  );
  const port = await freePortsInARow(1);
  try {
    const owner = memberAt(net.owner.home, net.lock);
    const { token } = await owner.types('source', 'add', 'press', `influx://127.0.0.1:${port}`);
    const seconds = Math.floor(Date.now() / 1000);
    await sendLines({ port, token }, `press heat=20 ${seconds - 1}`);
    const finish = await slowWrite({ port, token });

    const home = join(net.folder, 'network');
    const operator = await HomeStore.open(join(home, 'operator'), net.lock);
    const known = await renewedNetwork(home);
    await publishNetworkFile({ home, operator, known, intent: 'rename', build: async (content) => ({ ...content, name: 'Renamed' }) });
    await operator.close();
    await net.wait(1);
    await expect.poll(() => running.call('network.status', {}), { timeout: 100_000, interval: 1000 }).toMatchObject({ name: 'Renamed' });

    expect(await finish(`press heat=21 ${seconds}`)).toBe(204);
    expect(await running.call('source.get', { name: 'press' })).toMatchObject({ state: 'receiving', lastMs: seconds * 1000 });
  } finally {
    await running.stop();
  }
  await expect(slowWrite({ port, token: '' })).rejects.toMatchObject({ code: 'ECONNREFUSED' });
  expect(failures).toEqual([]);
});
