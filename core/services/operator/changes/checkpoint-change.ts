import { providerOf } from '../../../adapters/chain/connect.ts';
import { AppError, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import type { Checkpoint, Network } from '../../../sharing/network-file.ts';
import { inOperatorHome } from '../../company/operator-keys.ts';
import { trustIn } from '../../network/home-trust.ts';
import { renewedNetwork } from '../../network/renewal.ts';
import { surveyCheckpoint } from '../inspection/checkpoint.ts';
import { distributeNetworkFile, publishNetworkFile } from './publishing.ts';

/** Safe to repeat. @throws AppError `CHECKPOINT_*`, `AUTHORITIES_WAITING`, `CHAIN_*` */
export async function publishCheckpoint(home: string, lock: DocumentLock): Promise<{ isNew: boolean }> {
  return inOperatorHome(home, lock, async (operator) => {
    const known = await renewedNetwork(home);
    const checkpoint = await nextCheckpoint(home, known.network);
    if (checkpoint === null) {
      await distributeNetworkFile(home, known.text);
      return { isNew: false };
    }
    await publishNetworkFile({
      home,
      operator,
      known,
      isFree: true,
      intent: JSON.stringify({ checkpoint }),
      build: async (content) => ({ ...content, checkpoint }),
    }).catch((error: unknown) => {
      throw known.network.checkpoint !== undefined && isAppError(error, 'AUTHORITIES_WAITING') ? notConfirmed(error) : error;
    });
    return { isNew: true };
  });
}

/** Returns null if the present checkpoint is current. */
async function nextCheckpoint(home: string, network: Network): Promise<Checkpoint | null> {
  const provider = providerOf(network, { trust: trustIn(home) });
  try {
    const { steps, mayPublish } = await surveyCheckpoint(home, network, provider);
    assert(provider.follower !== null, 'a chain with validators must be verified');
    if (mayPublish) return await provider.follower.checkpoint();
    const open = steps.find(({ isDone }) => isDone === false);
    if (open === undefined) return null;
    throw new AppError('CHECKPOINT_TOO_EARLY', {
      what: 'The network is not ready for its first checkpoint.',
      consequence: 'Nothing was changed.',
      remedy: open.text,
    });
  } finally {
    provider.destroy();
  }
}

/** Authorities sign a later checkpoint without their operators, so no proposal waits for an approval. */
function notConfirmed({ data }: AppError): AppError {
  return new AppError('CHECKPOINT_NOT_CONFIRMED', {
    what: say`These authorities have not confirmed the new checkpoint: ${String(data.missing)}.`,
    consequence: 'The network file keeps its present checkpoint.',
    remedy: 'Ask these companies to check that their authorities run and are up to date. Then publish the checkpoint again.',
  });
}
