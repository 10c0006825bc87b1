/** Publishes a network file whose checkpoint is the block before the current epoch. */
import { AppError, isAppError } from '../../../base/app-error.ts';
import { assert } from '../../../base/assert.ts';
import { say } from '../../../base/sentence.ts';
import type { DocumentLock } from '../../../crypto/sealed-document.ts';
import { withProvider } from '../../../platform/network-file/home-provider.ts';
import type { Checkpoint, Network } from '../../../platform/rules/network/network-file.ts';
import { surveyCheckpoint } from '../inspection/checkpoint.ts';
import { changeNetworkFile } from './publishing.ts';

/**
 * Publishes a network file with a new checkpoint, the block from which programs start verifying the chain.
 * `isNew` is false if the checkpoint was already up to date. Safe to repeat.
 * @throws AppError `CHECKPOINT_*`, `AUTHORITIES_WAITING`, `CHAIN_*`
 */
export async function publishCheckpoint(home: string, lock: DocumentLock): Promise<{ isNew: boolean }> {
  const { isNew } = await changeNetworkFile(home, lock, async ({ network }) => {
    const checkpoint = await nextCheckpoint(home, network);
    if (checkpoint === null) return null;
    return { isFree: true, intent: JSON.stringify({ checkpoint }), build: async (content) => ({ ...content, checkpoint }) };
  }).catch((error: unknown) => {
    throw isAppError(error, 'AUTHORITIES_WAITING') ? notConfirmed(error) : error;
  });
  return { isNew };
}

/** Returns the checkpoint to publish, or null if the existing one is up to date. */
async function nextCheckpoint(home: string, network: Network): Promise<Checkpoint | null> {
  return withProvider(home, network, async (provider) => {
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
  });
}

/**
 * Replaces the usual error about missing approvals.
 * The authorities sign a checkpoint automatically, so there is no proposal for their operators to approve.
 */
function notConfirmed({ data }: AppError): AppError {
  return new AppError('CHECKPOINT_NOT_CONFIRMED', {
    what: say`These authorities have not confirmed the new checkpoint: ${String(data.missing)}.`,
    consequence: 'The network file keeps its present checkpoint.',
    remedy: 'Ask these companies to check that their authority services are running and up to date. Then publish the checkpoint again.',
  });
}
