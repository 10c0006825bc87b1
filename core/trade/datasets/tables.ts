/**
 * Takes an owner's dataset from a file to being ready for sale: imports it as a table, encrypts and uploads it, records it on the chain,
 * and proves its readings. Each column is proved in segments, with one zero-knowledge proof each, and the market contract accepts these
 * once for all buyers. Publishing and proving are safe to repeat after an interruption.
 */

import { basename } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { type Hex, toHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { nameOfFiles } from '../../dataset/import/formats/file-names.ts';
import type { OpenHome } from '../../platform/member/home/open-home.ts';
import type { LocalHome, TradingHome } from '../../platform/member/home/ports.ts';
import { provingKeyOf, tradeTools } from '../../platform/member/home/trade-tools.ts';
import { loadPoseidon } from '../../platform/proving/poseidon.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { supervision, transferOf, type Watch } from '../../platform/rules/workflows/watch.ts';
import { advance } from '../../platform/rules/workflows/workflow.ts';
import type { ImportChoices, ImportedTable } from '../../platform/tables/home-tables.ts';
import type { InputFile, Inputs } from '../../platform/tables/import/input-file.ts';
import { readingsProofs } from '../../proofs/conditions/statements.ts';
import type { KnownColumn } from '../../proofs/conditions/trial.ts';
import { datasetIdOf } from '../../proofs/identifiers.ts';
import {
  DATASET_NAME_LENGTH_MAX,
  type DatasetWork,
  datasetDocument,
  type Lineage,
  type ReadyDataset,
  requirePlainDataset,
} from '../rules/datasets/dataset-record.ts';
import { datasetMachine } from '../rules/datasets/dataset-workflow.ts';
import { requireDataset } from './datasets.ts';
import { importSettingsDocument, settingsOf, withHiddenChanges } from './import-presets.ts';
import { lineageOfTable, saveLineage } from './lineage.ts';
import { type ProofChain, proveChains } from './proof-chains.ts';

interface TableChoice extends ImportChoices {
  readonly name?: string;
  readonly pseudonymIndex: number;
}

/** Imports one or more files into a single new dataset. Works offline. @throws AppError `DATASET_*` */
export async function importTable(openHome: LocalHome, files: Inputs, choice: TableChoice, watch: Watch = {}): Promise<DatasetWork> {
  return (await importWithReport(openHome, files, choice, watch)).work;
}

/** Works like {@link importTable}, and also says how the files were read. */
export async function importWithReport(
  openHome: LocalHome,
  files: Inputs,
  choice: TableChoice,
  watch: Watch,
): Promise<ImportedTable & { readonly work: DatasetWork }> {
  const names = [files].flat().map((file: string | InputFile) => (typeof file === 'string' ? basename(file) : file.name));
  const fileName = names.length === 1 ? (names[0] as string) : nameOfFiles(names);
  const { name = fileName.slice(0, DATASET_NAME_LENGTH_MAX).toWellFormed(), pseudonymIndex, ...choices } = choice;
  const work = newDataset(openHome, pseudonymIndex, name);
  const imported = await (await openHome.tables).importTable(files, work.datasetId, choices, transferOf(openHome, watch));
  await addImported(openHome, work, choices, imported);
  return { ...imported, work };
}

/** Adds an imported dataset with its settings. `origin` overrides fields of its lineage. */
export async function addImported(
  openHome: LocalHome,
  work: DatasetWork,
  choices: ImportChoices,
  { report, ...table }: ImportedTable,
  origin: Partial<Lineage> = {},
): Promise<void> {
  const { datasetId } = work;
  const stored = { version: 1, datasetId, files: report.source.files, settings: settingsOf(choices, report) } as const;
  await openHome.documents.save(importSettingsDocument(datasetId), stored);
  const lineage = { ...lineageOfTable(datasetId, table), ...report.source, ...origin };
  await addDataset(openHome, work, withHiddenChanges(lineage, stored.settings));
}

/** Returns the document of a new dataset, with its id and a random seed. Stores nothing. @throws AppError `DATASET_NAME_TOO_LONG` */
export function newDataset(
  { keysOf, random, clock }: LocalHome,
  pseudonymIndex: number,
  name: string,
  salt = toHex(random.bytes(32)),
): DatasetWork {
  if (name.length > DATASET_NAME_LENGTH_MAX)
    throw new AppError('DATASET_NAME_TOO_LONG', {
      what: say`The name of the dataset has ${name.length} characters.`,
      consequence: 'Nothing was imported.',
      remedy: say`Choose a name of at most ${DATASET_NAME_LENGTH_MAX} characters.`,
    });

  const owner = keysOf(pseudonymIndex).account.address;
  return {
    version: 2,
    state: 'imported',
    datasetId: datasetIdOf(owner, salt),
    salt,
    name,
    pseudonymIndex,
    owner,
    seed: toHex(random.bytes(32)),
    keywords: [],
    createdAtMs: clock.nowMs(),
  };
}

/** Adds a dataset whose table is in its temporary folder. After a crash, the dataset exists exactly if its document was saved. */
export async function addDataset(openHome: LocalHome, work: DatasetWork, lineage: Lineage): Promise<void> {
  await saveLineage(openHome, lineage);
  await openHome.documents.save(datasetDocument(work.datasetId), work);
  await (await openHome.tables).finishImport(work.datasetId);
}

/** Advances a dataset through its steps: commit, encrypt, upload, record, and fetch the identity key. */
export async function advanceTable(openHome: OpenHome, datasetId: Hex, watch: Watch = {}): Promise<DatasetWork> {
  const { clock, random, tools } = openHome;
  const files = await openHome.tables;
  const machine = datasetMachine({ ...tools, clock, random, files, transfer: transferOf(openHome, watch) });
  return advance(machine, await requireDataset(openHome, datasetId), supervision(watch));
}

/** Returns the dataset if it is ready to be offered. @throws AppError `DATASET_NOT_READY` */
export async function requireReadyDataset(openHome: LocalHome, datasetId: Hex): Promise<ReadyDataset> {
  const work = await requireDataset(openHome, datasetId);
  if (work.state === 'ready' && work.version === 2) return work;
  throw new AppError('DATASET_NOT_READY', {
    what: say`The dataset "${work.name}" is not fully recorded yet.`,
    consequence: 'It cannot be offered yet.',
    remedy: 'Publish the dataset first. Publishing resumes where it stopped.',
  });
}

/**
 * Makes the missing proofs for the readings in the columns at `positions` (default: all columns), and submits the proofs to the market.
 * @throws the errors of {@link proveChains}
 */
export async function proveReadings(
  openHome: TradingHome,
  datasetId: Hex,
  watch: Watch = {},
  positions?: readonly number[],
): Promise<void> {
  const dataset = await requireReadyDataset(openHome, datasetId);
  // Proofs reveal the approximate number of rows.
  // So a dataset with an inner encryption is never proved as a whole, but only in the columns that an offer needs.
  if (positions === undefined) requirePlainDataset(dataset);
  await proveChains(openHome, dataset, await readingsChains(openHome, dataset, watch, positions), watch);
}

/** Returns a chain of proofs for each number or time column at `positions`. `market` defaults to the newest market. */
export async function readingsChains(
  openHome: TradingHome,
  dataset: ReadyDataset,
  watch: Watch,
  positions?: readonly number[],
  market?: Hex,
): Promise<ProofChain[]> {
  const { datasetId } = dataset;
  const tools = tradeTools(openHome, watch, market);
  const { trade, transfer } = tools;
  const { address } = tools.deployment.market;
  const tables = await openHome.tables;
  const { columns } = await tables.commitment(dataset, transfer);
  const hash = await loadPoseidon();
  return columns.flatMap((column, position): ProofChain | [] => {
    if (column.summary === null || positions?.includes(position) === false) return [];
    return {
      circuit: 'readings',
      key: provingKeyOf(tools, 'readings'),
      name: String(position),
      length: column.segments.length,
      step: `readings-${address.slice(-16)}-${datasetId.slice(-40)}-${position}`,
      statements: async () => readingsProofs(column, await tables.cells(datasetId, position, transfer), hash),
      isProved: () => trade.isProved(column.content),
      stateOf: (sender) => trade.readingsOf(sender, column.content),
      call: async (links) => {
        const proofs = links.map(({ subject, ...link }) => ({ summary: subject, ...link }));
        return { contract: 'tradeMarket', address, method: 'proveReadings', arguments: [proofs] };
      },
    };
  });
}

/** Returns the columns of a whole dataset, each with the statistics (facts) that can be proved about it. */
export async function readKnownColumns(openHome: LocalHome, work: DatasetWork, options: TransferOptions = {}): Promise<KnownColumn[]> {
  const tables = await openHome.tables;
  const { columns } = await tables.document(work.datasetId);
  const facts = await tables.facts(work, options);
  return columns.map((column, position) => ({ ...column, facts: facts[position] ?? [] }));
}
