/**
 * Defines the schemas of the data that the main process and the services send to windows. No schema has a field for a secret.
 * Amounts are in wei, written as decimal strings. Times are in Unix seconds, unless the field's name ends in `Ms`.
 * Offer ids and Poseidon hashes are decimal strings. Other ids and hashes are lower-case hexadecimal.
 */

import { z } from 'zod';
import { licenceNames } from '../core/base/licences.ts';
import { saidShape } from '../core/base/said-shape.ts';
import { visibleText } from '../core/base/visible-text.ts';
import { readingAnswers } from '../core/dataset/import/answers.ts';
import { extentShape } from '../core/dataset/table/extent.ts';
import { requirementWords } from '../core/proofs/conditions/words.ts';
import { offerStates } from '../core/sharing/chain-reader.ts';
import { listingWords } from '../core/sharing/trade/listing.ts';
import { saleStates } from '../core/sharing/trade/market.ts';
import { SCALE_MAX } from '../core/version-1/constants.ts';
import { tradeSteps } from '../core/version-1/market.ts';

const hex = (byteLength: number) => z.string().regex(new RegExp(`^0x[0-9a-f]{${2 * byteLength}}$`));
export const id32 = hex(32);
export const address = hex(20);
export const applicationIdText = hex(16);
export const offerIdText = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);
export const wei = z.string().regex(/^(0|[1-9][0-9]{0,77})$/);
/** The latest time that a JavaScript `Date` can hold. */
export const secondsMax = 8_640_000_000_000;
export const seconds = z.int().min(0).max(secondsMax);
export const localId = z.string().regex(/^[a-z0-9]{8,32}$/);
/** Returns a schema for displayed text. The text may be untrusted, so `visibleText` sanitises it. */
export const line = (lengthMax: number) => z.string().max(lengthMax).overwrite(visibleText);
/** The maximum length of a sentence in an error. The limit also applies to each value that is inserted into the sentence. */
export const sentenceLengthMax = 4000;
/** The maximum depth to which sentences can be nested. For example, an error can quote a service's error, which quotes a third error. */
const sentenceDepth = 8;
/** A sentence that the window translates into the user's language. */
export const said = saidShape(line(sentenceLengthMax), sentenceDepth);
/** An `AppError` as it is sent to a window. */
export const errorView = z.strictObject({
  code: line(100),
  what: said,
  consequence: said,
  remedy: said,
  data: z.record(z.string(), z.union([z.string(), z.number(), z.boolean(), z.null()])),
});
export type ErrorView = z.infer<typeof errorView>;

// The installation

export const languageName = z.enum(['en', 'de']);
export type Language = z.infer<typeof languageName>;
export const roleName = z.enum(['owner', 'consumer']);
export type RoleName = z.infer<typeof roleName>;
/**
 * The item that a task, notification or link refers to. `side` is the user's role in the trade.
 * The window uses these fields to choose the screen that shows the item.
 */
export const aboutView = z.strictObject({
  kind: z.enum(['dataset', 'requirement', 'offer', 'received', 'application', 'membership', 'proposal']),
  /** The item's id. For received data, this is the offer's id. For an application or a proposal, it is the network's id. */
  id: line(80),
  side: roleName,
});
export type AboutView = z.infer<typeof aboutView>;
/** The content of an invitation link. The link does not contain the network file. That file must be signed by `signer`. */
export const invitationView = z.strictObject({ signer: id32, name: line(80).nullable() });
export type InvitationView = z.infer<typeof invitationView>;
export const serviceKind = z.enum(['vault', 'data', 'prover', 'operator', 'validator', 'pkg', 'proxy']);
export type ServiceKind = z.infer<typeof serviceKind>;

/**
 * A utility process. The state `failing` means that the process could not start, or that it crashed too often.
 * A failing process is not restarted automatically.
 */
export const serviceView = z.strictObject({
  id: line(100),
  kind: serviceKind,
  state: z.enum(['starting', 'running', 'restarting', 'failing', 'stopped']),
  /** The id of the profile or network that the process serves, if any. */
  belongsTo: localId.nullable(),
  restarts: z.int(),
  error: errorView.nullable(),
});
export type ServiceView = z.infer<typeof serviceView>;

/** `webassembly` is the fast prover, and `snarkjs` is the fallback. */
export const proofEngine = z.enum(['webassembly', 'snarkjs']);

/** Describes the protection of the sealing key, which encrypts this installation's secrets. */
export const keychainView = z.strictObject({
  /** The mode is `none` until the user chooses, at the first start, how the key is protected. */
  mode: z.enum(['none', 'keychain', 'keychain-and-passphrase', 'passphrase']),
  /** The name of the system's keychain backend, such as gnome_libsecret. */
  backend: line(60),
  /** Whether the system has a secure keychain. */
  available: z.boolean(),
});
export const profileView = z.strictObject({
  id: localId,
  /** The name that the user gave to the profile. The name stays on this machine. */
  name: line(80),
  networkName: line(80),
  networkId: localId.nullable(),
  roles: z.array(roleName),
  createdAtMs: z.int(),
  /** True until the user has seen the recovery phrase. "Try with sample data" creates profiles without showing their phrases. */
  phraseUnseen: z.boolean(),
  /** Whether the profile automatically imports new files from a folder. */
  watchesFolder: z.boolean(),
});
export type ProfileView = z.infer<typeof profileView>;
/** The name of the network that "Try with sample data" makes. */
export const sampleNetworkName = 'Sample network';
/** A network whose services run on this machine. If only a company's authority runs here, `groups` is empty and `proxies` is 0. */
export const ownNetworkView = z.strictObject({
  id: localId,
  name: line(80),
  state: z.enum(['stopped', 'starting', 'running', 'partly-running']),
  /**
   * `unjoined`: the authority has not joined a network yet, and `name` is the company's name.
   * `founding`: the companies have not finished creating the network.
   */
  stage: z.enum(['unjoined', 'founding', 'ready']),
  development: z.boolean(),
  /** The number of validators in each group. */
  groups: z.array(z.int().min(1)).max(64),
  proxies: z.int(),
  threshold: z.int(),
  /** The time of the network's last backup, or null if there is none. */
  lastBackupAtMs: z.int().nullable(),
});
export type OwnNetworkView = z.infer<typeof ownNetworkView>;
export const settingsView = z.strictObject({
  theme: z.enum(['system', 'light', 'dark']),
  language: z.enum(['system', ...languageName.options]),
  autoLockMinutes: z.int().min(0).max(1440),
  notifications: z.boolean(),
  updates: z.boolean(),
  startNetworks: z.boolean(),
  /** Whether the app keeps proving the readings of published datasets while it is locked. These proofs do not need the profile's keys. */
  proveWhileLocked: z.boolean(),
});
export type SettingsView = z.infer<typeof settingsView>;
export const appView = z.strictObject({
  version: line(40),
  platform: line(20),
  /** Whether this build of the app downloads updates automatically. */
  updatesItself: z.boolean(),
  systemLanguage: line(40),
  hasSandbox: z.boolean(),
  lock: z.enum(['unlocked', 'locked', 'first-start']),
  keychain: keychainView,
  profiles: z.array(profileView),
  activeProfile: localId.nullable(),
  networks: z.array(ownNetworkView),
  settings: settingsView,
  /** The time of the active profile's last backup, or null if there is none. */
  lastBackupAtMs: z.int().nullable(),
  /** If the installation file was unreadable at startup, the app moved the file to this path. Null if the file was readable. */
  setAside: z.string().max(4096).nullable(),
});
export type AppView = z.infer<typeof appView>;

/** The progress of a task. */
export const progressView = z.strictObject({
  /** The translation key of the current step. */
  step: line(80),
  /** Null if the progress is unknown. */
  fraction: z.number().min(0).max(1).nullable(),
  detail: said.optional(),
});
export type ProgressView = z.infer<typeof progressView>;
/** An entry in the window's list of tasks: work that is running, is waiting or has recently finished. */
export const taskView = z.strictObject({
  id: localId,
  /** The name of the IPC channel whose call started the task. For a vault's background work, this is the kind of that work. */
  kind: line(80),
  /** The name or id of the item that the task works on. */
  subject: line(300),
  about: aboutView.nullable(),
  state: z.enum(['running', 'waiting-for-network', 'done', 'proposed', 'failed', 'cancelled']),
  progress: progressView.nullable(),
  error: errorView.nullable(),
  cancellable: z.boolean(),
  startedAtMs: z.int(),
  endedAtMs: z.int().nullable(),
});
export type TaskView = z.infer<typeof taskView>;
export const logLineView = z.strictObject({ atMs: z.int(), service: line(100), text: line(2000) });

/** A file that the user chose, or dropped on the window. A window's calls identify the file by `token`, never by `path`. */
export const fileView = z.strictObject({ token: localId, name: line(255), path: line(4096), bytes: z.int() });
export type FileView = z.infer<typeof fileView>;
/**
 * A contributor to the proving keys. Contributors choose their own names, so a name proves nothing.
 * Only `code`, a short fingerprint of the contribution, identifies the contribution.
 */
export const contributorView = z.object({ name: line(255), code: line(80), phase: z.int().min(1).max(2) });
export type ContributorView = z.infer<typeof contributorView>;
/** The parties that the members of a network must trust, according to the network file. */
const trustView = z.strictObject({
  authorities: z.array(line(80)),
  /** The number of authorities that form a majority. */
  needed: z.int(),
  /** If a buyer does not confirm a purchase within this many days, the authorities check the data. */
  days: z.number(),
  /** The contributors to the proving keys. The list is empty if the network has development keys. */
  contributors: z.array(contributorView),
});
export type TrustView = z.infer<typeof trustView>;
/** The content of a network file whose signature is valid. */
export const networkFileView = z.strictObject({
  name: line(80),
  development: z.boolean(),
  signer: id32,
  chainId: z.int(),
  ownChain: z.boolean(),
  rpcUrls: z.array(line(300)),
  pkgUrl: line(300),
  proxies: z.int(),
  threshold: z.int(),
  templates: z.array(line(80)),
  trust: trustView,
  /** The host and ports that other computers connect to. Null if the network serves only one computer. */
  reach: z.strictObject({ host: line(300), firstPort: z.int(), lastPort: z.int() }).nullable(),
});

// Datasets

/** The maximum lengths of a column's title and unit. */
export const titleLengthMax = 300;
export const unitLengthMax = 100;
/** A column of a table. `source` is the column's index in the table. */
export const columnView = z.strictObject({
  source: z.int(),
  name: line(titleLengthMax),
  unit: line(unitLengthMax),
  type: z.enum(['number', 'time', 'text']),
  /** The number of decimal places that are shown. */
  scale: z.int().min(0).max(SCALE_MAX),
});
export type ColumnView = z.infer<typeof columnView>;

const figure = line(100).nullable();
/** A row of the import preview. A cell is `odd` if it holds text in a column of numbers, or if it holds an invalid time. */
const previewRow = z.strictObject({
  line: z.int(),
  cells: z.array(z.strictObject({ text: line(200), kind: z.enum(['time', 'number', 'text', 'missing', 'odd']) })),
});
/** Saved import settings. They apply to files whose column names match `header` (core/dataset/import/preset.ts). */
export const presetView = z.strictObject({
  name: line(200).trim().min(1),
  header: z.array(line(titleLengthMax)).readonly(),
  answers: readingAnswers,
  units: z.record(z.string(), line(unitLengthMax)).readonly(),
  columns: z.array(line(titleLengthMax)).readonly().nullable(),
  accepted: z.array(z.string()).readonly().exactOptional(),
});
/** The watched folder, whose new files are imported automatically as datasets (core/services/member/datasets/watched-folder.ts). */
export const watchedFolderView = z.strictObject({
  /** A file is imported once it has not changed for `quietSeconds`. */
  folder: z.strictObject({ path: line(4096), quietSeconds: z.int(), error: errorView.nullable() }).nullable(),
  files: z.array(
    z.strictObject({
      name: line(255),
      state: z.enum(['changing', 'waiting', 'importing', 'imported', 'failed']),
      /** Whether the file arrived while the app was locked or closed. */
      cameUnwatched: z.boolean(),
      datasetId: id32.nullable(),
      /** The name of an earlier dataset that has some of the same rows. */
      repeats: z.string().nullable(),
      error: errorView.nullable(),
    }),
  ),
});
export type WatchedFolderView = z.infer<typeof watchedFolderView>;
/** Describes a file before it is imported. docs/data-and-proofs.md explains the fields `decisions` and `questions`. */
export const inspectionView = z.strictObject({
  file: fileView,
  /** The names of all columns. The app uses these names to find matching saved import settings (a preset). */
  header: z.array(line(titleLengthMax)),
  rows: z.int(),
  /** The sheets, tables and columns that the user can choose from. `time` and `sensor` hold column indices. */
  layout: z.strictObject({
    sheets: z.array(line(titleLengthMax)),
    tables: z.array(z.strictObject({ top: z.int(), bottom: z.int(), rows: z.int() })),
    /** Whether the user can select a range of lines. False for JSON and Parquet. */
    hasLines: z.boolean(),
    /** The time zone. It comes from a line above the file's table, or the user has entered it. */
    zone: line(100).nullable(),
    names: z.array(line(titleLengthMax)),
    time: z.array(z.int()),
    sensor: z.array(z.int()),
  }),
  /** The columns of the file. If the file has one row for each combination of sensor and time, this field lists the sensors instead. */
  columns: z.array(
    z.strictObject({
      name: line(titleLengthMax),
      unit: line(unitLengthMax),
      /** What the file says about the unit. It differs from `unit` if an answer or a preset has replaced it. */
      fileUnit: z.string().max(1000),
      type: columnView.shape.type,
      /** Identifies the column in `readingAnswers`. The user never sees this id. */
      id: z.string().max(titleLengthMax),
      missing: z.int(),
      least: figure,
      greatest: figure,
      mean: figure,
      /** The data for a small chart: the minimum and maximum of each run of consecutive rows. Null for a run that has no numbers. */
      sketch: z.array(z.tuple([z.number(), z.number()]).nullable()).max(64),
    }),
  ),
  /** The file's first rows, and the rows that have problems. All cells are shown as raw text. */
  preview: z.strictObject({
    columns: z.array(z.strictObject({ name: line(titleLengthMax), type: columnView.shape.type })),
    /** The number of columns that the preview omits. */
    hidden: z.int(),
    first: z.array(previewRow),
    troubles: z.array(previewRow),
  }),
  /** The first and last time, in ISO 8601. They include a time zone only if the file has one. Null for a table without times. */
  time: z.strictObject({ first: figure, last: figure }).nullable(),
  decisions: z.array(said),
  /** The topics of the questions and losses. A preset keeps them as accepted. */
  topics: z.array(z.string()),
  /** What the import would round. `column` is the name of the column. */
  losses: z.array(z.strictObject({ column: line(titleLengthMax), words: said })),
  /** Questions about ambiguities in the file, which the user can answer. This inspection assumed the suggested answer to each question. */
  questions: z.array(
    z.strictObject({ about: said, suggested: said, choices: z.array(z.strictObject({ words: said, answer: readingAnswers })) }),
  ),
});
export type InspectionView = z.infer<typeof inspectionView>;

export const datasetStateName = z.enum(['imported', 'committed', 'encrypted', 'uploaded', 'recorded', 'ready']);
export const datasetView = z.strictObject({
  datasetId: id32,
  name: line(200),
  fileName: line(255),
  fileBytes: z.int(),
  fileSha256: id32,
  rows: z.int(),
  columns: z.array(columnView),
  /** One sentence for each column whose recorded unit disagrees with the imported file. */
  misreadUnits: z.array(said),
  state: datasetStateName,
  /** Whether the user has started publishing the dataset. The remaining steps then run automatically. */
  publishing: z.boolean(),
  /** The error that blocks the next step, if any. */
  obstacle: errorView.nullable(),
  /** Whether the dataset can be deleted. A dataset can be deleted only before it is published. */
  removable: z.boolean(),
  owner: address,
  createdAtMs: z.int(),
  datasetRoot: line(80).nullable(),
  headerHash: id32.nullable(),
  ciphertextHash: id32.nullable(),
  recordedInBlock: z.int().nullable(),
  offers: z.int(),
});
export type DatasetView = z.infer<typeof datasetView>;
/** Identifies a table: one of the profile's datasets, or received data. */
export const tablePlace = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('own'), datasetId: id32 }),
  z.strictObject({ kind: z.literal('received'), offerId: offerIdText }),
]);
export type TablePlace = z.infer<typeof tablePlace>;
export const tableView = z.strictObject({
  totalRows: z.int(),
  columns: z.array(columnView),
  offset: z.int(),
  rows: z.array(z.array(line(1024))),
});
/** Chart data: the minimum and maximum of each bucket (an interval of the x axis). Both are null for a bucket without values. */
export const seriesView = z.strictObject({
  column: columnView,
  /** The unit of `at`: milliseconds if the data has a time column, otherwise row numbers. */
  axis: z.enum(['time', 'row']),
  at: z.array(z.number()),
  minimum: z.array(z.number().nullable()),
  maximum: z.array(z.number().nullable()),
});
const timeSpan = z.strictObject({ from: z.number(), to: z.number() });
/** Statistics of a number column (core/dataset/table/statistics.ts). Times are in milliseconds. */
export const statisticsView = z.strictObject({
  values: z.int(),
  missing: z.int(),
  range: z.strictObject({ least: z.number(), mean: z.number(), greatest: z.number() }).nullable(),
  time: timeSpan.extend({ step: z.number(), gaps: z.int(), longest: z.array(timeSpan) }).nullable(),
});

// Requirements

/** The JSON description of a request's conditions, as defined in core/proofs/conditions/words.ts. */
export const requirementWordsView = requirementWords(line);
export type RequirementWordsView = z.infer<typeof requirementWordsView>;
export const termsView = z.strictObject({
  price: wei,
  /** The amount that an owner must deposit with an offer. */
  deposit: wei,
  deadline: seconds,
  /** No other buyer may buy the same data until this time. The value is 0 if the request is not exclusive. */
  exclusiveUntil: seconds,
});
export type TermsView = z.infer<typeof termsView>;
export const requirementView = z.strictObject({
  requestId: id32,
  /** `drafted` and `proved` are local states. `open` and `closed` come from the chain. */
  state: z.enum(['drafted', 'proved', 'open', 'closed']),
  mine: z.boolean(),
  /** Whether the user can close the request before its deadline. */
  closable: z.boolean(),
  /**
   * True if the request is the user's own and can get no more offers, because its market is closed.
   * The market was closed when the PKG's master secret was split among several authorities.
   */
  marketClosed: z.boolean().optional(),
  publisher: address,
  words: requirementWordsView.nullable(),
  terms: termsView,
  /** The money that is still locked for a request of version 1. */
  escrow: wei,
  requirementHash: line(80).nullable(),
  publishedInBlock: z.int().nullable(),
  /** The number of offers so far. */
  offers: z.int(),
  obstacle: errorView.nullable(),
});
export type RequirementView = z.infer<typeof requirementView>;
/** The result of matching one of the user's datasets against a request (core/services/member/trade/matcher.ts). */
export const matchView = z.strictObject({
  datasetId: id32,
  datasetName: line(200),
  verdict: z.enum([
    'meets',
    'other-names',
    'no-unit',
    'answered',
    'unchecked',
    'offered',
    'reserved',
    'sold',
    'doubt',
    'fails',
    'no-column',
    'unreadable',
  ]),
  columns: z.array(z.int().nullable()),
  ready: z.boolean(),
});
export type MatchView = z.infer<typeof matchView>;
/**
 * These verdicts mean that a dataset's values meet every condition of a request.
 * The dataset's column names may still differ from the requested names, or a unit may be missing.
 */
export const matchingVerdicts: readonly MatchView['verdict'][] = ['meets', 'other-names', 'no-unit'];
/**
 * The result of checking a dataset against a request. A slot is a requested column, and a claim is a condition on that column. Slots
 * and claims are listed in the same order as in the request.
 */
export const dryRunView = z.strictObject({
  /** Whether a proof can be made. If a slot has a `doubt`, the owner must first accept how the proof converts the units. */
  holds: z.boolean(),
  slots: z.array(
    z.strictObject({
      /** The index of the matching dataset column, or null if there is none. */
      column: z.int().nullable(),
      /** Whether that column measures the requested quantity. */
      fits: z.boolean(),
      /** Says why a proof may not mean what the buyer asked for. */
      doubt: said.nullable(),
      claims: z.array(
        z.strictObject({
          holds: z.boolean(),
          /** The dataset's actual value, in the claim's unit. It is null for a text, because only the hash of the text is known. */
          found: line(400).nullable(),
          /** The bound and the actual value in the column's own unit, if they are other numbers in that unit. */
          own: z.strictObject({ bound: line(400), found: line(400) }).nullable(),
        }),
      ),
    }),
  ),
  /** All columns of the dataset. The user can choose among them to replace the matched columns. */
  columns: z.array(columnView),
});
export type DryRunView = z.infer<typeof dryRunView>;

// Trades

export const offerStateName = z.enum([...new Set([...offerStates, ...saleStates])]);
export const partyName = z.enum(['me', 'owner', 'consumer', 'proxies', 'pkg', 'nobody']);
export const tradeStepName = z.enum([...tradeSteps.owner, ...tradeSteps.consumer]);
/** One trade, as this profile sees it. */
export const offerView = z.strictObject({
  offerId: offerIdText,
  side: roleName,
  requestId: id32,
  datasetId: id32,
  /** The dataset's name on this machine. Null if the dataset does not belong to this profile. */
  datasetName: line(200).nullable(),
  /** The state of this profile's own workflow for the offer or purchase. Null if no workflow has started. */
  workState: line(40).nullable(),
  chainState: offerStateName,
  waitsFor: partyName,
  /** The time by which the party in `waitsFor` must act, or null if there is no deadline. */
  dueAt: seconds.nullable(),
  owner: address,
  consumer: address,
  price: wei,
  deposit: wei,
  words: requirementWordsView.nullable(),
  /**
   * The offered columns and their precision, as the owner describes them. Null if that description does not match the proof.
   * Always null in version 1.
   */
  answer: z
    .array(z.strictObject({ title: line(titleLengthMax), unit: line(unitLengthMax), decimals: z.int(), rounded: z.boolean() }))
    .nullable(),
  outcome: line(40).nullable(),
  /** The steps that the chain would accept from this profile now. */
  possibleSteps: z.array(tradeStepName),
  obstacle: errorView.nullable(),
  received: z.boolean(),
});
export type OfferView = z.infer<typeof offerView>;
/** A paid trade and the time of its payment. */
export const paymentView = z.strictObject({ offer: offerView, atSeconds: seconds });
export type PaymentView = z.infer<typeof paymentView>;
export const receivedView = z.strictObject({
  offerId: offerIdText,
  requestId: id32,
  datasetId: id32,
  fileName: line(255),
  fileBytes: z.int(),
  fileSha256: id32,
  rows: z.int(),
  columns: z.array(columnView),
  owner: address,
  state: line(40),
});
export type ReceivedView = z.infer<typeof receivedView>;
/** The result of comparing received data with the values on the chain. The local values are recomputed for every call. */
export const checksView = z.strictObject({
  checks: z.array(z.strictObject({ what: line(80), local: line(200), chain: line(200), holds: z.boolean() })),
});
export const activityView = z.strictObject({
  event: line(80),
  contract: line(40),
  blockNumber: z.int(),
  atSeconds: seconds,
  transactionHash: id32,
  /** The event's fields. Integers are decimal strings. */
  fields: z.record(z.string(), line(400)),
  offerId: offerIdText.nullable(),
  requestId: id32.nullable(),
  datasetId: id32.nullable(),
});
export type ActivityView = z.infer<typeof activityView>;
export const personView = z.strictObject({
  address,
  name: line(80).nullable(),
  mine: z.boolean(),
  roles: z.array(line(20)),
  trades: z.int(),
});
export type PersonView = z.infer<typeof personView>;
/** A step whose transaction has not been sent yet, or a sent transaction that is not final yet. */
export const outboxView = z.strictObject({
  name: line(200),
  state: z.enum(['waiting', 'sent']),
  method: line(80),
  kind: z.enum(['dataset', 'requirement', 'offer', 'purchase', 'identity', 'other']),
  /** In Unix milliseconds. */
  since: z.int(),
});

/** A cell holds text, a signed amount, or a time that is shown as a date. */
const statementCell = z.union([line(1000), z.strictObject({ wei: z.string().regex(/^-?\d{1,78}$/) }), z.strictObject({ seconds })]);
const statementRow = z.array(statementCell).max(20);

/** An account statement, already translated into `language`. */
export const statementView = z.strictObject({
  language: languageName,
  /** The title is also the suggested file name. */
  title: line(200),
  /** Lines under the title of the page. */
  notes: z.array(line(1000)).max(20),
  columns: z.array(line(100)).max(20),
  rows: z.array(statementRow),
  /**
   * The last row of the printed page, with the totals. The CSV omits this row.
   * Otherwise a spreadsheet that sums a column would add the total to the sum.
   */
  total: statementRow.nullable(),
});
export type StatementView = z.infer<typeof statementView>;

// The catalogue, terms of use, and where data comes from

/** The maximum number of sample files that a buyer can check against a draft request at the same time. */
export const SAMPLES_MAX = 8;

/** A dataset's terms of use, or null if it has none. `licence` is null if the owner wrote a custom text instead of choosing a licence. */
export const termsOfUseView = z.strictObject({ hash: id32, licence: z.enum(licenceNames).nullable() }).nullable();
export type TermsOfUseView = z.infer<typeof termsOfUseView>;

export const listingView = listingWords(line).extend({ terms: termsOfUseView });
export type ListingView = z.infer<typeof listingView>;
export const listedView = listingView.extend({ datasetId: id32, owner: address });
export type ListedView = z.infer<typeof listedView>;

/** The details of an offer that the owner states but does not prove, and the notes on its columns (core/sharing/trade/offer-notes.ts). */
export const statedView = z.strictObject({
  terms: termsOfUseView,
  extent: extentShape.nullable(),
  notes: z.strictObject({ doubts: z.array(said), rounding: z.array(said), isRounded: z.boolean() }).nullable(),
});
export const pastTradesView = z.strictObject({ paid: z.int(), buyers: z.int(), atFault: z.int() });
export const pastRequestView = z.strictObject({ requestId: id32, words: requirementWordsView, price: wei, paid: z.int() });

/** The origin of received data (core/services/member/trade/origin.ts). */
export const originView = z
  .strictObject({
    words: requirementWordsView,
    price: wei,
    extent: extentShape,
    isAsStated: z.boolean().nullable(),
    terms: termsOfUseView,
    doubts: z.array(said),
    rounding: z.array(said),
    concealed: z.array(said),
    /** The columns that get another name or unit if the data is saved as requested. */
    renamed: z.array(z.strictObject({ from: line(sentenceLengthMax), to: line(sentenceLengthMax) })),
  })
  .nullable();

/**
 * A note next to a saved file says where the file comes from. This schema describes the input for that note.
 * `conditions` is the request's text as the window shows it.
 */
export const noteWordsView = z.strictObject({ language: languageName, conditions: line(40_000) });

// Identity and network, as a profile sees them

export const identityView = z.strictObject({
  state: z.enum(['not-applied', 'pending', 'approved', 'refused', 'revoked', 'enrolled']),
  reason: line(500),
  /** The companies that have not yet decided on a pending application. Absent if the network has one authority. */
  undecided: z.array(line(80)).exactOptional(),
  roles: z.array(roleName),
  pseudonyms: z.array(z.strictObject({ index: z.int(), address, balance: wei.nullable(), credit: wei.nullable() })),
});
export type IdentityView = z.infer<typeof identityView>;
export const networkStatusView = z.strictObject({
  name: line(80),
  development: z.boolean(),
  chainId: z.int(),
  online: z.boolean(),
  blockNumber: z.int().nullable(),
  blockSeconds: seconds.nullable(),
  /** This machine's time minus the chain's time. Null while the chain is unreachable. */
  clockAheadSeconds: z.int().nullable(),
  /** Whether the chain can make new blocks, or null if that is unknown. It can if enough groups of validators are able to vote. */
  makesBlocks: z.boolean().nullable(),
  pkg: z.enum(['reachable', 'unreachable']),
  proxies: z.array(z.strictObject({ index: z.int(), url: line(300), reachable: z.boolean() })),
  threshold: z.int(),
  contracts: z.record(z.string(), address),
  trust: trustView,
  /** Warnings about authorities that sent an invalid key part or no key part. Each unlock of the app starts with an empty list. */
  warnings: z.array(z.strictObject({ company: line(80), warning: said, atMs: z.int() })),
});
export type NetworkStatusView = z.infer<typeof networkStatusView>;

// Operating a network

export const applicationView = z.strictObject({
  applicationId: applicationIdText,
  state: z.enum(['pending', 'approved', 'refused', 'revoked']),
  roles: z.array(line(20)),
  name: line(200),
  contact: line(300),
  submittedAtMs: z.int(),
  pseudonyms: z.int(),
  /** The address at which the member receives coins. Null until the member has enrolled. */
  address: address.nullable(),
});
export type ApplicationView = z.infer<typeof applicationView>;
/** An amount that is owed to a member. The amount is negative if the member has to pay. */
export const owedWei = z.string().regex(/^(0|-?[1-9][0-9]{0,77})$/);
export const settlementLineView = applicationView.pick({ applicationId: true, name: true, contact: true }).extend({
  bought: wei,
  sold: wei,
  deposits: owedWei,
  owed: owedWei,
  paid: owedWei,
  open: owedWei,
  note: line(200),
  markedAtMs: z.int().nullable(),
});
export type SettlementLineView = z.infer<typeof settlementLineView>;
export const blockView = z.strictObject({
  number: z.int(),
  hash: id32,
  atSeconds: seconds,
  transactions: z.int(),
  gasUsed: z.int(),
  proposer: line(60),
});
export type BlockView = z.infer<typeof blockView>;
/** The status of one validator in a group, as reported by that validator. Most fields are null if the validator is unreachable. */
export const memberView = z.strictObject({
  key: id32,
  url: line(300).nullable(),
  role: z.enum(['leader', 'supervisor', 'follower']).nullable(),
  state: z.enum(['running', 'behind', 'alone', 'mute', 'unreachable']),
  height: z.int().nullable(),
  lag: z.int().nullable(),
  epoch: z.int().nullable(),
  view: z.int().nullable(),
  term: z.int().nullable(),
  clockAheadSeconds: z.int().nullable(),
  peers: z
    .array(
      z.strictObject({
        key: id32,
        address: line(300),
        isConnected: z.boolean(),
        sent: z.int(),
        received: z.int(),
        dropped: z.int(),
        refused: z.int(),
        fault: errorView.nullable(),
      }),
    )
    .max(4096),
  strangersRefused: z.int(),
  fault: errorView.nullable(),
});
export type MemberView = z.infer<typeof memberView>;
/**
 * The validators of a local network, and the number of further failures that the network tolerates. The fields are explained in
 * core/services/operator/inspection/validators.ts and core/consensus/resilience.ts.
 */
export const validatorsView = z.strictObject({
  epoch: z.int(),
  view: z.int(),
  height: z.int(),
  primary: z.int(),
  groups: z.array(z.array(memberView).max(64)).max(64),
  groupMembersMin: z.int(),
  groupMembersMax: z.int(),
  resilience: z.strictObject({
    makesBlocks: z.boolean(),
    quorum: z.int(),
    groupsThatVote: z.int(),
    groupsToSpare: z.int(),
    membersToSpare: z.int(),
    groups: z.array(z.strictObject({ majority: z.int(), canVote: z.boolean(), membersToSpare: z.int() })).max(64),
    lyingGroupsMax: z.int(),
    liarsThatFork: z.int(),
  }),
});
export type ValidatorsView = z.infer<typeof validatorsView>;
/** The content of `validator.json`. The operator needs this file in order to add the validator. */
export const listedValidatorView = z.strictObject({ key: id32, transportKey: id32, host: line(255), port: z.int().min(1).max(65_535) });
export type ListedValidatorView = z.infer<typeof listedValidatorView>;
/** A validator that this installation runs in order to join an existing network. */
export const joinedValidatorView = z.strictObject({
  id: localId,
  networkName: line(80),
  /** The network's id if this installation runs that network, otherwise null. */
  networkId: localId.nullable(),
  listed: listedValidatorView,
  state: serviceView.shape.state,
  error: errorView.nullable(),
  /** The status that the validator reports, or null while the validator is unreachable. */
  standing: z
    .strictObject({
      height: z.int(),
      /** The group in which the validator votes. Null while the validator only follows the chain and does not vote. */
      group: z.int().nullable(),
      isMute: z.boolean(),
      /** `connected` is the number of validators that this validator is connected to. `others` is the number of all other validators. */
      connected: z.int(),
      others: z.int(),
    })
    .nullable(),
});
export type JoinedValidatorView = z.infer<typeof joinedValidatorView>;
/** A validator's violation of the consensus rules. The proof of the violation is recorded on the chain. */
export const misbehaviourView = z.strictObject({
  accused: id32,
  kind: z.enum(['two-prepares', 'two-commits', 'two-proposals', 'amnesia']),
  epoch: z.int(),
  /** The height of the block that was being voted on. */
  height: z.int(),
  view: z.int(),
  /** The number of the block in which the violation was recorded. */
  blockNumber: z.int(),
  transactionHash: id32,
});
export type MisbehaviourView = z.infer<typeof misbehaviourView>;
const waitsView = z.strictObject({ count: z.int(), totalMs: z.number(), leastMs: z.number(), greatestMs: z.number() });
/**
 * The throughput and the time until a transaction is final, for a series of equal time intervals (core/ledger/pace.ts).
 * Null while no validator answers.
 */
export const paceView = z
  .strictObject({
    fromMs: z.int(),
    toMs: z.int(),
    /** The time at which the validators' measurements begin. */
    sinceMs: z.number(),
    at: z.array(z.number()).max(1000),
    perSecond: z.array(z.number().nullable()).max(1000),
    leastMs: z.array(z.number().nullable()).max(1000),
    greatestMs: z.array(z.number().nullable()).max(1000),
    blocks: z.int(),
    transactions: z.int(),
    gasUsed: z.int(),
    waits: waitsView.nullable(),
  })
  .nullable();
export type PaceView = z.infer<typeof paceView>;
export const blockDetailView = z.strictObject({
  number: z.int(),
  hash: id32,
  parentHash: id32,
  atSeconds: seconds,
  epoch: z.int(),
  view: z.int(),
  transactionsRoot: id32,
  stateRoot: id32,
  receiptsRoot: id32,
  gasUsed: z.int(),
  transactions: z
    .array(
      z.strictObject({
        hash: id32,
        from: address,
        to: address.nullable(),
        value: wei,
        kind: z.enum(['transfer', 'creation', 'call']),
        contract: line(40).nullable(),
        method: line(80).nullable(),
        succeeded: z.boolean(),
        gasUsed: z.int(),
        logs: z.int(),
      }),
    )
    .max(1000),
});
export type BlockDetailView = z.infer<typeof blockDetailView>;
/** The evidence that a block is final. The app has verified this evidence, starting from the genesis document. */
export const blockProofView = z.strictObject({
  hash: id32,
  epoch: z.int(),
  view: z.int(),
  groups: z.int(),
  /** The public keys of the validators that signed the block, listed by group. */
  signers: z.array(z.strictObject({ group: z.int(), members: z.int(), keys: z.array(id32).max(64) })).max(64),
});
export type BlockProofView = z.infer<typeof blockProofView>;
export const proxyStorageView = z.strictObject({
  /** Null for a node on another computer. The counts and sizes of such a node are unknown, and are reported as 0. */
  index: z.int().nullable(),
  url: line(300),
  /** A retired node serves earlier trades only. */
  retired: z.boolean(),
  reachable: z.boolean(),
  ciphertexts: z.int(),
  ciphertextBytes: z.int(),
  uploads: z.int(),
  uploadBytes: z.int(),
  headers: z.int(),
  grants: z.array(z.strictObject({ offerId: offerIdText, state: line(40), liveUntil: seconds.nullable() })),
  freeBytes: z.int(),
});
export type ProxyStorageView = z.infer<typeof proxyStorageView>;

// Authorities and the ceremony

export const authoritiesView = z.strictObject({
  threshold: z.int(),
  /** How many more authorities can fail while a majority still works. The number is negative if fewer than a majority are working. */
  mayFail: z.int(),
  /** Whether the first operator still controls the treasury or the list of validators. Null if the chain does not answer. */
  handOverPending: z.boolean().nullable(),
  /**
   * Whether the PKG of a version 1 network is still the network's only authority.
   * If so, the next change to the list of authorities splits the PKG's master secret.
   */
  needsSplit: z.boolean(),
  /** The blockchain node from which this company's authority reads the chain. Null if the authority uses the network file's nodes. */
  ownNode: line(300).nullable(),
  /** The paths of the backups that were made while this authority still held the whole master secret. */
  wholeBackups: z.array(line(4096)),
  members: z.array(z.object({ name: line(80), url: line(300), answers: z.boolean(), hasShare: z.boolean(), isOwn: z.boolean() })),
});
export type AuthoritiesView = z.infer<typeof authoritiesView>;
/** A proposed change that the authorities must approve, and this operator's decision on it (core/sharing/authorities/approvals.ts). */
export const proposalView = z.object({
  id: id32,
  words: saidShape(line(20_000), sentenceDepth),
  proposer: line(80),
  signed: z.array(line(80)),
  needed: z.int(),
  untilMs: z.int(),
  state: z.enum(['waiting', 'approved', 'refused', 'done']),
});
export type ProposalView = z.infer<typeof proposalView>;
/** A ceremony that has begun and has not finished. */
export const ceremonyView = z.object({
  /** The company whose authority stores the ceremony's files. */
  host: line(80),
  phase: contributorView.shape.phase,
  isRehearsal: z.boolean(),
  /** Whether the ceremony has stopped taking contributions. */
  isClosed: z.boolean(),
  /** The end of the current contributor's turn, or null if nobody is contributing. */
  busyUntilMs: z.int().min(0).max(secondsMax).nullable(),
  contributors: z.array(contributorView),
});
export type CeremonyView = z.infer<typeof ceremonyView>;
