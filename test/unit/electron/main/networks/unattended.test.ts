import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { english, type Sentence } from '../../../../../core/base/sentence.ts';
import { watchNetworks } from '../../../../../electron/main/networks/unattended.ts';

test("notifies of a nearly used quota of a node's second storage node", async () => {
  const home = mkdtempSync(join(tmpdir(), 'unattended-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  writeFileSync(join(home, 'node.json'), '{}');
  for (const name of ['proxy-1', 'proxy-2']) mkdirSync(join(home, name));
  const call = async (service: string, _: string, { index }: { index?: number }) => ({
    storage: { ciphertextBytes: service === 'proxy-forest-1' && index === 2 ? 80 : 0, totalBytesMax: 100 },
  });
  const notice = Promise.withResolvers<{ title: Sentence }>();
  watchNetworks({
    services: { stateOf: () => 'running', isFailing: () => false, call },
    installation: { state: { networks: [{ id: 'forest', name: 'Forest', wanted: true, stage: 'ready' }] } },
    appFolders: { network: () => home },
    notify: notice.resolve,
    log: notice.reject,
  } as never);
  expect(english((await notice.promise).title)).toBe('A storage node has used 80 % of a quota');
});
