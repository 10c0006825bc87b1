/** Finds the datasets whose next offers need new proofs, because a ceremony has replaced the proving keys. */
import { z } from 'zod';
import type { Hex } from '../../../../base/bytes.ts';
import { keysId } from '../../../../sharing/ceremony.ts';
import { singleDocument } from '../../../../sharing/documents.ts';
import type { Participant } from '../../home/participant.ts';
import { datasets } from './datasets.ts';

const seenSchema = z.object({ version: z.literal(1), keys: z.string() });
const seenDocument = singleDocument('keys-seen', seenSchema);

/** After each ceremony, calls `schedule` once for every recorded dataset. Its job fetches the new keys, so offers work offline. */
export async function scheduleNewKeys(participant: Participant, schedule: (datasetId: Hex) => Promise<void>): Promise<void> {
  const { network, documents } = participant;
  if (network.markets.at(-1)?.ceremony === undefined) return;
  const keys = keysId(network);
  if ((await documents.load(seenDocument))?.keys === keys) return;
  for (const { version, state, datasetId } of await datasets(participant))
    if (version === 2 && state === 'ready') await schedule(datasetId);
  await documents.save(seenDocument, { version: 1, keys });
}
