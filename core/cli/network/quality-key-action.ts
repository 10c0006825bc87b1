/** Implements `vouchsafe network quality-key`, which shows whether a network can verify proofs of quality tests. `--add` adds the key. */
import { networkIn } from '../../platform/network-file/renewal.ts';
import type { QualityKeyState } from '../../platform/rules/network/quality-keys.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print } from '../output/output.ts';
import { waitForServices } from './network-file-actions.ts';
import { withOperator } from './with-operator.ts';

export const qualityKeyTexts: Readonly<Record<QualityKeyState, string>> = {
  missing: 'checked on delivery, because the network has no key for their proofs',
  'needs-ceremony': 'checked on delivery, because the key for their proofs has had no ceremony',
  development: 'proved before payment, with a DEVELOPMENT key that one party made',
  ceremony: 'proved before payment, with a key from a ceremony',
};

export async function qualityKey(options: HomeOptions & { readonly add?: boolean }): Promise<void> {
  const { home } = options;
  const { state } = await withOperator(options, async (call) => {
    if (options.add) addResult('network quality-key', { changed: (await call('ownNetwork.addQualityKey', {})).isNew });
    return call('ownNetwork.qualityKey', {});
  });
  addResult('network quality-key', { state });
  print(`Quality tests are ${qualityKeyTexts[state]}.`);
  if (state === 'missing') print(`Add the key with: ${command('network quality-key --add', home)}`);
  if (state === 'needs-ceremony') print(`Begin its ceremony with: ${command('ceremony begin --quality', home)}`);
  if (options.add) await waitForServices((await networkIn(home)).network);
}
