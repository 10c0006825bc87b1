/**
 * What windows see of the world: the shapes that services answer with. Amounts are wei as decimal text, times are
 * Unix seconds unless a name ends in `Ms`, ids and hashes are lower-case hexadecimal. No shape here has a place for a secret.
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
/** The last second that a calendar has: that of JavaScript's dates. */
export const secondsMax = 8_640_000_000_000;
export const seconds = z.int().min(0).max(secondsMax);
export const localId = z.string().regex(/^[a-z0-9]{8,32}$/);
/** Text for a reader, whoever wrote it. */
export const line = (lengthMax: number) => z.string().max(lengthMax).overwrite(visibleText);
/** Characters of each sentence of an error, and of each value in it. */
export const sentenceLengthMax = 4000;
/** Sentences stand in sentences: a service's words in ours, and its reasons in its words. */
const sentenceDepth = 8;
/** What a window shows in the user's language. */
export const said = saidShape(line(sentenceLengthMax), sentenceDepth);
/** Data that helps to act on an error: AppError's, as it is. */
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
/** What something is about, seen from a side of the trade. Which screen shows it, only the window knows. */
export const aboutView = z.strictObject({
  kind: z.enum(['dataset', 'requirement', 'offer', 'received', 'application', 'membership']),
  /** That of an offer, for received data; that of the network, for an application. */
  id: line(80),
  side: roleName,
});
export type AboutView = z.infer<typeof aboutView>;
/** What a link says of a network that somebody is to join: not its file, but whose signature that must have. */
export const invitationView = z.strictObject({ signer: id32, name: line(80).nullable() });
export type InvitationView = z.infer<typeof invitationView>;
export const serviceKind = z.enum(['vault', 'data', 'prover', 'operator', 'validator', 'pkg', 'proxy']);
export type ServiceKind = z.infer<typeof serviceKind>;

/** A utility process. `failing` means that it ended at each of its last starts, so it is left alone until someone asks again. */
export const serviceView = z.strictObject({
  id: line(100),
  kind: serviceKind,
  state: z.enum(['starting', 'running', 'restarting', 'failing', 'stopped']),
  /** Profile or network that it serves, where it serves one. */
  belongsTo: localId.nullable(),
  restarts: z.int(),
  error: errorView.nullable(),
});
export type ServiceView = z.infer<typeof serviceView>;

/** The fast prover, or snarkjs where that does not work. */
export const proofEngine = z.enum(['webassembly', 'snarkjs']);

/** How the key that seals everything on this machine is kept. */
export const keychainView = z.strictObject({
  /** `none` until the first start has chosen. */
  mode: z.enum(['none', 'keychain', 'keychain-and-passphrase', 'passphrase']),
  /** Name of the system's backend, such as gnome_libsecret. */
  backend: line(60),
  /** Whether the system offers one that protects anything. */
  available: z.boolean(),
});
export const profileView = z.strictObject({
  id: localId,
  /** What the user calls it; stays on this machine. */
  name: line(80),
  networkName: line(80),
  networkId: localId.nullable(),
  roles: z.array(roleName),
  createdAtMs: z.int(),
  /** Whether nobody has seen the phrase yet, as with the sample's profiles: the window offers to show it. */
  phraseUnseen: z.boolean(),
  /** Whether new files in a folder become datasets while it is unlocked. */
  watchesFolder: z.boolean(),
});
export type ProfileView = z.infer<typeof profileView>;
/** The name of the network that "Try with sample data" makes. */
export const sampleNetworkName = 'Sample network';
/** A network that this installation made and can run. */
export const ownNetworkView = z.strictObject({
  id: localId,
  name: line(80),
  state: z.enum(['stopped', 'starting', 'running', 'partly-running']),
  development: z.boolean(),
  /** Validators by group. */
  groups: z.array(z.int().min(1)).max(64),
  proxies: z.int(),
  threshold: z.int(),
  /** When it was last saved whole, or null when it never was. */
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
  /** Proofs of recorded readings need no key. */
  proveWhileLocked: z.boolean(),
});
export type SettingsView = z.infer<typeof settingsView>;
export const appView = z.strictObject({
  version: line(40),
  platform: line(20),
  /** Whether this build fetches newer versions by itself. */
  updatesItself: z.boolean(),
  systemLanguage: line(40),
  hasSandbox: z.boolean(),
  lock: z.enum(['unlocked', 'locked', 'first-start']),
  keychain: keychainView,
  profiles: z.array(profileView),
  activeProfile: localId.nullable(),
  networks: z.array(ownNetworkView),
  settings: settingsView,
  /** Milliseconds since the last full backup of the active profile, or null when there is none. */
  lastBackupAtMs: z.int().nullable(),
  /** Where the file with profiles and settings was put at this start because it could not be read; null when it could. */
  setAside: z.string().max(4096).nullable(),
});
export type AppView = z.infer<typeof appView>;

/** Progress of anything that takes longer than a moment. */
export const progressView = z.strictObject({
  /** Key of a step in the catalogue of texts. */
  step: line(80),
  /** 0 to 1, or null when nobody can say. */
  fraction: z.number().min(0).max(1).nullable(),
  detail: said.optional(),
});
export type ProgressView = z.infer<typeof progressView>;
/** Something that runs, ran lately, or waits; see the tasks drawer. */
export const taskView = z.strictObject({
  id: localId,
  /** The channel that was called, or the kind of work that the vault goes on with by itself. */
  kind: line(80),
  /** What it is about, for a reader: a file, a dataset. */
  subject: line(300),
  about: aboutView.nullable(),
  state: z.enum(['running', 'waiting-for-network', 'done', 'failed', 'cancelled']),
  progress: progressView.nullable(),
  error: errorView.nullable(),
  cancellable: z.boolean(),
  startedAtMs: z.int(),
  endedAtMs: z.int().nullable(),
});
export type TaskView = z.infer<typeof taskView>;
export const logLineView = z.strictObject({ atMs: z.int(), service: line(100), text: line(2000) });

/** A file that the user chose or dropped; windows hold the token, never use the path. */
export const fileView = z.strictObject({ token: localId, name: line(255), path: line(4096), bytes: z.int() });
export type FileView = z.infer<typeof fileView>;
/** What a network file says, after its signature was checked. */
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
  /** Null for a network that serves one computer. */
  reach: z.strictObject({ host: line(300), firstPort: z.int(), lastPort: z.int() }).nullable(),
});

// Datasets

/** Characters of the title and the unit of a column. */
export const titleLengthMax = 300;
export const unitLengthMax = 100;
/** A column of a table. `source` is its place there. */
export const columnView = z.strictObject({
  source: z.int(),
  name: line(titleLengthMax),
  unit: line(unitLengthMax),
  type: z.enum(['number', 'time', 'text']),
  /** Decimal places that are shown. */
  scale: z.int().min(0).max(SCALE_MAX),
});
export type ColumnView = z.infer<typeof columnView>;

const figure = line(100).nullable();
/** `odd`: a text among numbers, or something in place of a time. */
const previewRow = z.strictObject({
  line: z.int(),
  cells: z.array(z.strictObject({ text: line(200), kind: z.enum(['time', 'number', 'text', 'missing', 'odd']) })),
});
/** How files with a header are imported; core/dataset/import/preset.ts. */
export const presetView = z.strictObject({
  name: line(200).trim().min(1),
  header: z.array(line(titleLengthMax)).readonly(),
  answers: readingAnswers,
  units: z.record(z.string(), line(unitLengthMax)).readonly(),
  columns: z.array(line(titleLengthMax)).readonly().nullable(),
});
/** The folder whose new files become datasets; core/services/watched-folder.ts. */
export const watchedFolderView = z.strictObject({
  /** A file is taken when it has not changed for `quietSeconds`. */
  folder: z.strictObject({ path: line(4096), quietSeconds: z.int(), error: errorView.nullable() }).nullable(),
  files: z.array(
    z.strictObject({
      name: line(255),
      state: z.enum(['changing', 'waiting', 'importing', 'imported', 'failed']),
      /** Whether it came while the profile was locked or the program closed. */
      cameUnwatched: z.boolean(),
      datasetId: id32.nullable(),
      error: errorView.nullable(),
    }),
  ),
});
export type WatchedFolderView = z.infer<typeof watchedFolderView>;
/** What an inspection found in a file; docs/data-and-proofs.md says what may be decided and what is asked. */
export const inspectionView = z.strictObject({
  file: fileView,
  /** The names of all columns, by which a preset knows the file. */
  header: z.array(line(titleLengthMax)),
  rows: z.int(),
  /** What the user can choose from, and the places of the columns that make time and sensor. */
  layout: z.strictObject({
    sheets: z.array(line(titleLengthMax)),
    tables: z.array(z.strictObject({ top: z.int(), bottom: z.int(), rows: z.int() })),
    /** Whether lines of the file can be chosen: not in JSON and Parquet. */
    hasLines: z.boolean(),
    /** The zone from a title line or from the user. */
    zone: line(100).nullable(),
    names: z.array(line(titleLengthMax)),
    time: z.array(z.int()),
    sensor: z.array(z.int()),
  }),
  /** The columns of the file, or the sensors of a table that has a row for each sensor and time. */
  columns: z.array(
    z.strictObject({
      name: line(titleLengthMax),
      unit: line(unitLengthMax),
      type: columnView.shape.type,
      /** What answers call it; never shown. */
      id: z.string().max(titleLengthMax),
      missing: z.int(),
      least: figure,
      greatest: figure,
      mean: figure,
      /** The least and the greatest number in each part of the rows; null where a part has none. */
      sketch: z.array(z.tuple([z.number(), z.number()]).nullable()).max(64),
    }),
  ),
  /** Rows as they stand in the file, in some of its columns: the first ones, and those that caused trouble. */
  preview: z.strictObject({
    columns: z.array(z.strictObject({ name: line(titleLengthMax), type: columnView.shape.type })),
    /** Columns that are left out. */
    hidden: z.int(),
    first: z.array(previewRow),
    troubles: z.array(previewRow),
  }),
  /** ISO 8601, without a zone if the file names none; null for a table without times. */
  time: z.strictObject({ first: figure, last: figure }).nullable(),
  decisions: z.array(said),
  /** What the file leaves open. The suggested choice was taken. */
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
  state: datasetStateName,
  /** Whether the user has asked to share it, so that it goes on by itself whenever that is possible. */
  publishing: z.boolean(),
  /** Why it stands where it is, when it could not go on. */
  obstacle: errorView.nullable(),
  /** Whether it can be deleted: nobody else can know of it. */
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
/** Which rows: of an own dataset, or of received data. */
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
/** At most a few thousand buckets, each with the least and the greatest value in it; null where all are missing. */
export const seriesView = z.strictObject({
  column: columnView,
  /** Milliseconds where the data has a time column, row numbers otherwise. */
  axis: z.enum(['time', 'row']),
  at: z.array(z.number()),
  minimum: z.array(z.number().nullable()),
  maximum: z.array(z.number().nullable()),
});
const timeSpan = z.strictObject({ from: z.number(), to: z.number() });
/** Of a column of numbers, with times in milliseconds; core/dataset/table/statistics.ts. */
export const statisticsView = z.strictObject({
  values: z.int(),
  missing: z.int(),
  range: z.strictObject({ least: z.number(), mean: z.number(), greatest: z.number() }).nullable(),
  time: timeSpan.extend({ step: z.number(), gaps: z.int(), longest: z.array(timeSpan) }).nullable(),
});

// Requirements

/** A requirement in its author's words: core/proofs/conditions/words.ts says what they mean. */
export const requirementWordsView = requirementWords(line);
export type RequirementWordsView = z.infer<typeof requirementWordsView>;
export const termsView = z.strictObject({
  price: wei,
  /** What an owner puts in with an offer. */
  deposit: wei,
  deadline: seconds,
  /** Until when the buyer wants to be the only one; 0 if others may buy the same data. */
  exclusiveUntil: seconds,
});
export type TermsView = z.infer<typeof termsView>;
export const requirementView = z.strictObject({
  requestId: id32,
  /** `drafted` and `proved` are of this installation only; the others are the chain's. */
  state: z.enum(['drafted', 'proved', 'open', 'closed']),
  mine: z.boolean(),
  /** Whether the user can end it before its deadline. */
  closable: z.boolean(),
  publisher: address,
  words: requirementWordsView.nullable(),
  terms: termsView,
  /** What the market of version 1 still holds for it. */
  escrow: wei,
  requirementHash: line(80).nullable(),
  publishedInBlock: z.int().nullable(),
  /** Offers made for it so far. */
  offers: z.int(),
  obstacle: errorView.nullable(),
});
export type RequirementView = z.infer<typeof requirementView>;
/** How a dataset of the user stands to a requirement; core/services/matcher.ts. */
export const matchView = z.strictObject({
  datasetId: id32,
  datasetName: line(200),
  verdict: z.enum(['meets', 'other-names', 'no-unit', 'unchecked', 'offered', 'reserved', 'sold', 'fails', 'no-column', 'unreadable']),
  columns: z.array(z.int().nullable()),
  ready: z.boolean(),
});
export type MatchView = z.infer<typeof matchView>;
/** Verdicts on data whose values meet every condition. */
export const matchingVerdicts: readonly MatchView['verdict'][] = ['meets', 'other-names', 'no-unit'];
/** A requirement tried on a dataset: its slots and their claims in the order of the words. */
export const dryRunView = z.strictObject({
  holds: z.boolean(),
  slots: z.array(
    z.strictObject({
      /** Place of the column that answers; null if none does. */
      column: z.int().nullable(),
      /** Whether that column measures what is asked for. */
      fits: z.boolean(),
      /** What the data has, in the unit of the claim; null for a text, of which only a number is known. */
      claims: z.array(z.strictObject({ holds: z.boolean(), found: line(400).nullable() })),
    }),
  ),
  /** Of the dataset, to choose others from. */
  columns: z.array(columnView),
});
export type DryRunView = z.infer<typeof dryRunView>;

// Trades

export const offerStateName = z.enum([...new Set([...offerStates, ...saleStates])]);
export const partyName = z.enum(['me', 'owner', 'consumer', 'proxies', 'pkg', 'nobody']);
export const tradeStepName = z.enum([...tradeSteps.owner, ...tradeSteps.consumer]);
/** One trade, from the side of this profile. */
export const offerView = z.strictObject({
  offerId: offerIdText,
  side: roleName,
  requestId: id32,
  datasetId: id32,
  /** The local name of an own dataset. */
  datasetName: line(200).nullable(),
  /** How far this installation has come: the name of a state of the offer's or the purchase's workflow; null when nothing was begun here. */
  workState: line(40).nullable(),
  chainState: offerStateName,
  waitsFor: partyName,
  /** Last second of whoever is waited for; null when nobody is. */
  dueAt: seconds.nullable(),
  owner: address,
  consumer: address,
  price: wei,
  deposit: wei,
  words: requirementWordsView.nullable(),
  /** The columns that answer, each with its step; null where the owner's words do not say what was proved, and in trades of version 1. */
  answer: z
    .array(z.strictObject({ title: line(titleLengthMax), unit: line(unitLengthMax), decimals: z.int(), rounded: z.boolean() }))
    .nullable(),
  outcome: line(40).nullable(),
  /** Steps that the chain would take from this side now. */
  possibleSteps: z.array(tradeStepName),
  obstacle: errorView.nullable(),
  received: z.boolean(),
});
export type OfferView = z.infer<typeof offerView>;
/** A trade that was paid, and when. */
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
/** What was compared with the chain; every line is computed anew when asked. */
export const checksView = z.strictObject({
  checks: z.array(z.strictObject({ what: line(80), local: line(200), chain: line(200), holds: z.boolean() })),
});
export const activityView = z.strictObject({
  event: line(80),
  contract: line(40),
  blockNumber: z.int(),
  atSeconds: seconds,
  transactionHash: id32,
  /** The event's fields; integers in decimal. */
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
/** A step that waits to be sent, or is on its way. */
export const outboxView = z.strictObject({
  name: line(200),
  state: z.enum(['waiting', 'sent']),
  method: line(80),
  kind: z.enum(['dataset', 'requirement', 'offer', 'purchase', 'identity', 'other']),
  since: z.int(),
});

/** A text, an amount that may be negative, or the day of a moment. */
const statementCell = z.union([line(1000), z.strictObject({ wei: z.string().regex(/^-?\d{1,78}$/) }), z.strictObject({ seconds })]);
const statementRow = z.array(statementCell).max(20);

/** A statement in its reader's language. */
export const statementView = z.strictObject({
  language: languageName,
  /** Also the proposed name of the file. */
  title: line(200),
  /** Lines under the title of the page. */
  notes: z.array(line(1000)).max(20),
  columns: z.array(line(100)).max(20),
  rows: z.array(statementRow),
  /** The last row of the page. The CSV leaves it out, so a spreadsheet can add up a column. */
  total: statementRow.nullable(),
});
export type StatementView = z.infer<typeof statementView>;

// The catalogue, terms of use, and where data comes from

/** Sample files that a request is tried on at a time. */
export const SAMPLES_MAX = 8;

/** `licence` is null for an owner's own text. The whole is null where there are no terms. */
export const termsOfUseView = z.strictObject({ hash: id32, licence: z.enum(licenceNames).nullable() }).nullable();
export type TermsOfUseView = z.infer<typeof termsOfUseView>;

export const listingView = listingWords(line).extend({ terms: termsOfUseView });
export type ListingView = z.infer<typeof listingView>;
export const listedView = listingView.extend({ datasetId: id32, owner: address });
export type ListedView = z.infer<typeof listedView>;

/** What an offer states and no proof shows. */
export const statedView = z.strictObject({ terms: termsOfUseView, extent: extentShape.nullable() });
export const pastTradesView = z.strictObject({ paid: z.int(), buyers: z.int(), atFault: z.int() });
export const pastRequestView = z.strictObject({ requestId: id32, words: requirementWordsView, price: wei, paid: z.int() });

/** See core/services/origin.ts. */
export const originView = z
  .strictObject({
    words: requirementWordsView,
    price: wei,
    extent: extentShape,
    isAsStated: z.boolean().nullable(),
    terms: termsOfUseView,
  })
  .nullable();
export type OriginView = z.infer<typeof originView>;

/** For the note beside a saved file: its language, and the request's conditions as the window says them. */
export const noteWordsView = z.strictObject({ language: languageName, conditions: line(40_000) });

// Identity and network, as a profile sees them

export const identityView = z.strictObject({
  state: z.enum(['not-applied', 'pending', 'approved', 'refused', 'revoked', 'enrolled']),
  reason: line(500),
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
  /** This machine's clock beside the chain's, in seconds; positive when this machine is ahead. Null while the chain does not answer. */
  clockAheadSeconds: z.int().nullable(),
  /** Whether enough groups of validators can vote; null where nobody can tell. */
  makesBlocks: z.boolean().nullable(),
  pkg: z.enum(['reachable', 'unreachable']),
  proxies: z.array(z.strictObject({ index: z.int(), url: line(300), reachable: z.boolean() })),
  threshold: z.int(),
  contracts: z.record(z.string(), address),
});
export type NetworkStatusView = z.infer<typeof networkStatusView>;

// Operating

export const applicationView = z.strictObject({
  applicationId: applicationIdText,
  state: z.enum(['pending', 'approved', 'refused', 'revoked']),
  roles: z.array(line(20)),
  name: line(200),
  contact: line(300),
  submittedAtMs: z.int(),
  pseudonyms: z.int(),
  /** Where the member receives coins, once it has enrolled. */
  address: address.nullable(),
});
export type ApplicationView = z.infer<typeof applicationView>;
/** Negative where a member has to pay. */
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
/** A member of a group as an operator sees it: what it said of itself, or that it said nothing. */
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
/** The validators of an own network, and what the network can still bear; what the fields mean: core/services/network-survey.ts, core/consensus/resilience.ts. */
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
/** A validator as the operator takes it in: what `validator.json` says. */
export const listedValidatorView = z.strictObject({ key: id32, transportKey: id32, host: line(255), port: z.int().min(1).max(65_535) });
export type ListedValidatorView = z.infer<typeof listedValidatorView>;
/** A validator that this installation runs in a network that was there before it. */
export const joinedValidatorView = z.strictObject({
  id: localId,
  networkName: line(80),
  /** The own network that it is for; null for one of others. */
  networkId: localId.nullable(),
  listed: listedValidatorView,
  state: serviceView.shape.state,
  error: errorView.nullable(),
  /** What it says of itself; null while it does not answer. */
  standing: z
    .strictObject({
      height: z.int(),
      /** Where it votes; null while it only follows. */
      group: z.int().nullable(),
      isMute: z.boolean(),
      /** Validators of the network that it is connected with, and all of them. */
      connected: z.int(),
      others: z.int(),
    })
    .nullable(),
});
export type JoinedValidatorView = z.infer<typeof joinedValidatorView>;
/** That a validator broke the rules of the consensus, as the chain has recorded it with the proof. */
export const misbehaviourView = z.strictObject({
  accused: id32,
  kind: z.enum(['two-prepares', 'two-commits', 'two-proposals', 'amnesia']),
  epoch: z.int(),
  /** Where it happened: the block that was voted on. */
  height: z.int(),
  view: z.int(),
  /** The block that holds the record. */
  blockNumber: z.int(),
  transactionHash: id32,
});
export type MisbehaviourView = z.infer<typeof misbehaviourView>;
const waitsView = z.strictObject({ count: z.int(), totalMs: z.number(), leastMs: z.number(), greatestMs: z.number() });
/** How fast blocks became final, over a time in equal parts; see core/ledger/pace.ts. Null while no validator answers. */
export const paceView = z
  .strictObject({
    fromMs: z.int(),
    toMs: z.int(),
    /** Since when the validators remember. */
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
/** Why a block is final, as it was checked with nothing but the genesis document. */
export const blockProofView = z.strictObject({
  hash: id32,
  epoch: z.int(),
  view: z.int(),
  groups: z.int(),
  /** The keys that signed, by group. */
  signers: z.array(z.strictObject({ group: z.int(), members: z.int(), keys: z.array(id32).max(64) })).max(64),
});
export type BlockProofView = z.infer<typeof blockProofView>;
export const proxyStorageView = z.strictObject({
  /** Null for a node that runs elsewhere. Its figures are unknown, and 0 here. */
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
