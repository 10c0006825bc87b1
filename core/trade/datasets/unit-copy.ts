/**
 * Adds missing units of measurement to a dataset by making a copy, which is a new dataset with its own id and seed.
 * The units cannot be changed in place, because they are hashed into the dataset's commitment.
 */

import { AppError } from '../../base/app-error.ts';
import { unitForPeople } from '../../dataset/units/for-people.ts';
import type { LocalHome } from '../../platform/member/home/ports.ts';
import { copyTable } from '../../platform/tables/table-copy.ts';
import { withAskedUnits } from '../../proofs/conditions/missing-units.ts';
import type { Requirement } from '../../proofs/conditions/requirement.ts';
import type { KnownColumn } from '../../proofs/conditions/trial.ts';
import { DATASET_NAME_LENGTH_MAX, type DatasetWork } from '../rules/datasets/dataset-record.ts';
import { lineageOf } from './lineage.ts';
import { addDataset, newDataset } from './tables.ts';
import { attachedTermsDocument, termsOfDataset } from './terms-of-use.ts';

/**
 * Copies a dataset and adds the units that `requirement` asks for.
 * The copy keeps the readings, the original file, the pseudonym and the terms of use. Works offline.
 * @throws AppError `OFFER_NOT_MET`
 */
export async function copyWithUnits(
  openHome: LocalHome,
  source: DatasetWork,
  known: readonly KnownColumn[],
  requirement: Requirement,
  chosen?: readonly number[],
  signal?: AbortSignal,
): Promise<DatasetWork> {
  const { documents, folders } = openHome;
  const columns = withAskedUnits(requirement, known, chosen);
  if (columns === null)
    throw new AppError('OFFER_NOT_MET', {
      what: 'The units of this request cannot be added to the dataset.',
      consequence: 'Nothing was changed.',
      remedy: 'Import the file again and enter the units yourself.',
    });

  const added = new Set(columns.filter(({ unit }, position) => unit !== known[position]?.unit).map(({ unit }) => unitForPeople(unit)));
  const name = `${source.name} (${[...added].join(', ')})`.slice(0, DATASET_NAME_LENGTH_MAX).toWellFormed();
  const work = { ...newDataset(openHome, source.pseudonymIndex, name), keywords: source.keywords };
  const { datasetId } = work;
  await copyTable(folders.ownFiles(source.datasetId), folders.importedFiles(datasetId), columns, signal);
  // Save the terms of use before the copy's own document. Otherwise a crash could leave a copy that is sold without the terms.
  const terms = await termsOfDataset(openHome, source.datasetId);
  if (terms !== null) await documents.save(attachedTermsDocument(datasetId), { version: 1, terms });
  await addDataset(openHome, work, { ...(await lineageOf(openHome, source.datasetId)), datasetId, hasOriginal: false, part: null });
  return work;
}
