/**
 * An owner's actions on offers of the legacy trade protocol (version 1): grant the buyer access, deliver the data, and revoke an offer that
 * has no proof. offer-workflow.ts has the steps. Every action is idempotent.
 */

import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { supervision, type Watch } from '../../platform/rules/workflows/watch.ts';
import { advance } from '../../platform/rules/workflows/workflow.ts';
import { datasetDocument, type ReadyDataset } from '../../trade/rules/datasets/dataset-record.ts';
import { type FirstHome, type HomeAccess, withFirstProxies } from './home.ts';
import { type OfferWork, offerDocument, offerMachine } from './offer-workflow.ts';

/** Returns the home's offers. */
export function offers(home: HomeAccess): Promise<OfferWork[]> {
  return home.records(offerDocument);
}

/** Loads an offer from the home. @throws AppError `OFFER_UNKNOWN` */
export async function offerNamed({ documents }: FirstHome, offerId: string): Promise<OfferWork> {
  const work = await documents.load(offerDocument(offerId));
  if (work !== undefined) return work;
  throw new AppError(
    'OFFER_UNKNOWN',
    {
      what: say`There is no offer ${offerId} here.`,
      consequence: 'Nothing was changed.',
      remedy: 'Look up the id in the list, and try again.',
    },
    { data: { id: offerId } },
  );
}

/** Returns the recorded dataset of an offer. @throws AppError `DATASET_NOT_READY` */
export async function offeredDataset({ documents }: FirstHome, { datasetId }: Pick<OfferWork, 'datasetId'>): Promise<ReadyDataset> {
  const work = await documents.load(datasetDocument(datasetId));
  if (work?.state === 'ready') return work;
  throw new AppError(
    'DATASET_NOT_READY',
    {
      what: say`This offer needs the dataset ${datasetId} and its key, but this home lacks one or both.`,
      consequence: 'The offer cannot continue. Its deposit is returned when the offer expires.',
      remedy: 'Restore the home from a backup.',
    },
    { data: { datasetId } },
  );
}

/**
 * Advances an offer as far as possible.
 * Once the buyer has accepted, makes a re-encryption key, and sends its key shares to the storage nodes (proxies).
 */
export async function advanceOffer(home: FirstHome, offerId: string, watch: Watch = {}): Promise<OfferWork> {
  const { documents, engine, parameters, market, outbox, keysOf, random } = home;
  const { network, proxies } = withFirstProxies(home);
  const work = await offerNamed(home, offerId);
  const dataset = await offeredDataset(home, work);
  const signal = watch.signal ? { signal: watch.signal } : {};
  const ports = { documents, network, engine, parameters, market, outbox, proxies, dataset, keysOf, random, ...signal };
  return advance(offerMachine(ports), work, supervision(watch));
}
