/**
 * The schema of what each command prints with `--json`. It types `addResult` and `addEntries`, and the tests check all output against it.
 * Help and docs/commands.md follow from it. After a change, run `npm test -- test/unit/core/cli/command-line.test.ts -u`.
 * Commands import only its types, so it adds nothing to their start.
 */

import { z } from 'zod';
import { issuedAdmissionView } from '../operations/admissions.ts';
import { pastTradesView } from '../operations/catalogue.ts';
import { connectionPartView, connectionProblemView, connectionView } from '../operations/connection.ts';
import { datasetView, importReport, presetView, watchedFolderView } from '../operations/datasets.ts';
import { delegateDeliveryView, delegateView } from '../operations/delegates.ts';
import { deletionView, nodeDeletionView } from '../operations/deletions.ts';
import { feedPeriodView, feedPlanView, feedView } from '../operations/feeds.ts';
import { fleetMachineView, fleetSummaryView, fleetView } from '../operations/fleets.ts';
import { healthEntryView, healthView } from '../operations/health.ts';
import { activityView, outboxView, personView } from '../operations/history.ts';
import { identityOperations, roleRequestView } from '../operations/identity.ts';
import {
  cadenceView,
  columnCoverageView,
  entryView,
  listingBuyerView,
  orderView,
  pricedView,
  trackRecordView,
} from '../operations/listings.ts';
import { certificateView, machineItemView, machineView, rule } from '../operations/machines.ts';
import { namingView } from '../operations/naming.ts';
import { ceremonyView, freshnessView, networkStatusView, usedFileView, verificationView } from '../operations/network.ts';
import { findingView, networkHealthView, outsideReachView } from '../operations/network-health.ts';
import { nodeStatusView } from '../operations/node-status.ts';
import { statedView } from '../operations/offers.ts';
import { operatorOperations } from '../operations/operator.ts';
import * as operator from '../operations/operator-views.ts';
import { previewOperations, previewView } from '../operations/previews.ts';
import { leftOutReasons } from '../operations/purchases.ts';
import { reconciliationView, unpaidView } from '../operations/reconciliation.ts';
import { matchView, requirementView } from '../operations/requests.ts';
import { wei } from '../operations/shapes.ts';
import { invitationView, shareDeliveryView, shareView } from '../operations/shares.ts';
import { sourceSeriesView, sourceView } from '../operations/sources.ts';
import { settledMonthView, statementOperations } from '../operations/statements.ts';
import { deliveryView, foundSubscriptionView, newVersionView, subscriptionView } from '../operations/subscriptions.ts';
import { scheduleView } from '../operations/unattended.ts';
import { viewerOutline, viewerPeriod, viewerPeriods, viewerStatistics } from '../operations/viewer.ts';
import { webhookView } from '../operations/webhook.ts';
import { planProgressSchema } from '../sharing/nodes/plan-progress.ts';

type Shape = z.ZodRawShape;
type Keys<Fields> = (keyof Fields & string)[];

/** A note is Markdown for docs/commands.md, which also lists the values of each enum. */
const object = <Fields extends Shape>(fields: Fields, note = '') => z.strictObject(fields).describe(note);
const list = <Fields extends Shape>(fields: Fields, note = '') => z.array(z.strictObject(fields)).describe(note);
const log = (note: string) => z.never().describe(note);
const pick = <Fields extends Shape, Names extends Keys<Fields>>({ shape }: { shape: Fields }, ...names: Names) =>
  Object.fromEntries(names.map((name) => [name, shape[name]])) as Pick<Fields, Names[number]>;
const omit = <Fields extends Shape, Names extends Keys<Fields>>({ shape }: { shape: Fields }, ...names: Names) =>
  Object.fromEntries(Object.entries(shape).filter(([name]) => !names.includes(name))) as Omit<Fields, Names[number]>;

const text = z.string();
const texts = z.array(text);
const int = z.int();
const flag = z.boolean();
const textOrNull = text.nullable();
/** In ISO 8601. */
const time = text;
/** A decimal number. */
const coins = text;
const block = int.nullable();
const { datasetId, name, rows } = datasetView.shape;
const { requestId, listingId, owner } = orderView.shape;
const offerId = text;
const file = text;
const terms = textOrNull;
const reason = textOrNull;
/** Confirmed names. */
const ownerName = textOrNull;
const buyerName = textOrNull;
const expires = time.nullable();
/** The conditions of a request, in the format of its version. */
const requirement = z.unknown();
const error = object({ code: text, what: text, consequence: text, remedy: text });
const blockingError = error.nullable();
const health = object({ ...omit(healthView, 'sinceMs'), since: time.nullable(), why: text, remedy: textOrNull });
const healthEntries = list({ ...pick(healthEntryView.shape.about, 'kind', 'id'), name: text, ...health.shape });

const service = log('Runs until it is stopped, and prints [its log](operate/monitor.md#logs).');
const epoch = object(pick(operator.epochView, 'epoch', 'sinceBlock'));
const sums = { bought: coins, sold: coins, deposits: coins, owed: coins, paid: coins, open: coins };
const settled = { ...pick(settledMonthView.shape.lines.element, 'applicationId', 'name', 'contact', 'note', 'money'), ...sums };
const header = pick(operator.blockDetailView, 'hash', 'parentHash', 'epoch', 'view', 'stateRoot');
const members = list({ ...operator.authoritiesView.shape.members.element.shape, account: text });
const survey = { ...pick(operator.authoritiesView, 'threshold', 'mayFail', 'handOverPending'), members };
const changedAuthorities = { ...survey, isNew: flag, faulty: texts, unfunded: texts };
const reach = object({ state: outsideReachView.shape.state, lastAt: textOrNull }).nullable();
const findings = list({ ...findingView.shape, what: text, remedy: text });
const webhook = object({ ...webhookView.shape, failure: textOrNull }, '`host` is null if no webhook is set.');
const plan = object(
  { id: textOrNull, code: textOrNull, words: textOrNull, ...pick(planProgressSchema, 'state', 'missing') },
  '`missing` lists companies that have not approved. `id`, `code` and `words` are null if there is nothing to change.',
);
const proposal = { ...omit(operator.proposalView, 'untilMs'), words: text, remarks: texts, until: time };
const { contributors } = ceremonyView.shape;
const ceremony = { phase: int, rehearsal: flag, contributors };
const decision = object(pick(operator.applicationView, 'applicationId', 'state'));
const approved = { ...decision.shape, coins: coins.optional(), needsRepeat: flag.optional() };
const admissionUse = object({ applicationId: text, name: text, time });
const issuedInvitation = {
  id: text,
  ...pick(issuedAdmissionView, 'invitee', 'state', 'networkCode'),
  coins,
  createdAt: time,
  expiresAt: time,
  usedBy: admissionUse.nullable(),
  refused: z.array(admissionUse),
};
const storage = { storage: text, folder: text, endpoint: text, region: text, bucket: text, prefix: text, awsProfile: text };
const moved = object({ ...storage, files: int, lost: texts }, '`files` and `lost` appear if the command moved the stored files.');
const backup = { file, kind: text, savedAt: time, bytes: int, documents: int, datasets: int, received: int, ciphertexts: int };
const rhythm = pick(scheduleView, 'folder', 'everyHours', 'keep', 'kept');
const schedule = { scheduled: flag, ...rhythm, lastAt: time.nullable(), nextAt: time, overdue: flag, failure: textOrNull };

const approvers = pick(identityOperations['identity.apply'].response, 'needed', 'companies');
const application = { applicationId: textOrNull, state: textOrNull, ...approvers };
const withApprovers = '`needed` and `companies` appear if the network has several authorities.';
const pseudonym = { index: int, address: text };
const enrolled = { pseudonyms: list(pseudonym), startingCoins: coins.nullable(), needCoins: texts };
const accounts = list({ ...pseudonym, coins: coins.nullable(), toWithdraw: coins.nullable(), expires, revoked: flag });
const restored = list({ kind: text, id: text, state: text, known: flag });
const statementEntry = omit(statementOperations['statement.get'].response.shape.entries.element, 'atSeconds', 'wei');
const event = { event: text, block, transactionHash: text };
const activity = { time, ...event, ...pick(activityView, 'step', 'offerId', 'requestId', 'datasetId') };
const status = pick(networkStatusView, 'name', 'chainId', 'makesBlocks', 'clockAheadSeconds', 'pkg', 'proxies', 'threshold');
const verification = { verification: verificationView.shape.state, liars: list({ url: text, time }) };
const freshness = { chain: freshnessView.shape.state.exclude(['unknown']), checkedAt: time.nullable(), block };
const connectionPart = object({
  ...omit(connectionPartView, 'answeredAtMs'),
  answeredAt: time.nullable(),
  why: textOrNull,
  remedy: textOrNull,
});
const connectionTest = object({
  passed: flag,
  cause: connectionProblemView.shape.cause.nullable(),
  why: textOrNull,
  remedy: textOrNull,
  forIt: textOrNull,
});
const connection = object({ ...connectionView.shape, chain: connectionPart, authorities: connectionPart, storage: connectionPart });
const updatesNeeded = previewOperations['offer.updatesNeeded'].response;

const column = pick(importReport.shape.columns.element, 'title', 'kind', 'unit');
const table = { datasetId, rows, columns: list({ ...column, rounded: flag }) };
const reading = { decisions: texts, questions: list({ about: text, choices: texts, suggested: text }), losses: texts };
const inspectedColumns = list({ name, unit: textOrNull, kind: text, missing: int, min: textOrNull, max: textOrNull, sum: textOrNull });
const inspectedTime = object({ columns: texts, first: time.nullable(), last: time.nullable(), duplicates: int, order: text }).nullable();
const dataset = pick(datasetView, 'datasetId', 'name', 'state', 'publishing', 'owner', 'rows', 'hasOriginal', 'datasetRoot', 'offers');
const original = { name, bytes: int, sha256: text };
const nodes = list({ ...omit(nodeDeletionView, 'error'), until: time.nullable(), reason });
const deletion = { ...pick(deletionView, 'datasetId', 'state', 'name'), deletedAt: time, nodes };
const watchedFiles = list({ ...omit(watchedFolderView.shape.files.element, 'cameUnwatched', 'error'), obstacle: blockingError });
const watched = object(
  { folder: textOrNull, waitSeconds: int.nullable(), obstacle: blockingError, files: watchedFiles },
  '`folder` is null if none is watched.',
);

// A trade of version 1 has other states, so these are no enums.
const trade = { offerId, state: textOrNull, requestId: requestId.nullable(), datasetId: datasetId.nullable() };
const offer = { ...trade, owner: textOrNull, buyer: textOrNull, dueAt: time.nullable() };
const namedOffer = { ...offer, ownerName, buyerName };
const offerStates = 'The state is `none`, `open`, `sold`, `paid`, `at-fault`, `no-verdict` or `unsold`.';
const endedOffer = object({ ...offer, block }, 'The offer ended in `block`.');
const purchase = { ...trade, outcome: textOrNull, reason };
const purchaseStates = 'The state is `found`, `fetched`, `bought`, `opened`, `received`, `refused` or `ended`.';
const notes = { doubts: texts.nullable(), rounding: texts.nullable() };
const purchaseStep = object(
  { ...purchase, ownerName, ...notes, warnings: texts, block },
  `${purchaseStates} An open offer has \`doubts\` and \`rounding\`. After delivery, \`warnings\` says how the data differs from the offer. Only a trade of version 1 has \`block\`.`,
);
const trial = list({ asks: text, column: int.nullable(), fits: flag, doubt: textOrNull, conditions: z.array(z.unknown()) });
const preview = object(omit(previewView, 'shown'));
const together = previewOperations['offer.planPreview'].response.shape.together.unwrap().extend({ preview }).nullable();
const stated = { ...pick(statedView, 'columns', 'extent'), terms, preview: statedView.shape.preview.nullable(), ...notes };
const request = {
  requestId,
  buyer: text,
  buyerName,
  price: coins,
  deadline: time,
  exclusiveUntil: expires,
  checkOnDelivery: flag,
  requirement,
};
const match = { ...omit(matchView, 'datasetName'), name };
const exported = { file, bytes: int, description: textOrNull, origin: file, notes: texts };
const purchases = list({ purchase: int, offerId, owner, ownerName, seller: text, rows, terms });
const payments = list(
  {
    period: text,
    trades: int,
    sum: coins,
    offerId,
    requestId,
    datasetId,
    owner,
    ownerName,
    buyer: text,
    buyerName,
    price: coins,
    paidAt: time,
  },
  "Without a period, the entries are months and years in this machine's time zone, with the first three fields. With a period, they are paid trades with the other fields, oldest first.",
);
const onlyVersion1 =
  'Only a trade of [version 1](spec/version-1.md) has this step. Otherwise the command does nothing and prints `"needed": false`.';

const entry = { ...omit(entryView, 'priced'), ownerName, terms, ...pricedView.shape, outliers: texts, priceCoins: coins };
const ownEntry = { ...entry, buyers: list({ ...listingBuyerView.shape, buyerName, earnedCoins: coins }), earned: wei, earnedCoins: coins };
const withPrice = 'The fields from `listingId` on exist only with a price. `price` is in [wei](manual/scripts.md#amounts).';
const withEarnings = `${withPrice} So is \`earned\`.`;
const order = { ...orderView.shape, ownerName, price: coins, deadline: time, reason, obstacle: blockingError };
const journal = { seriesCount: int, firstAt: time.nullable(), lastAt: time.nullable(), lastArrivalAt: time.nullable() };
const machine = object({ ...omit(machineView, 'historyFromMs'), historyFrom: time.nullable() }).nullable();
const sourceAsIs = omit(sourceView, 'address', 'hasTls', 'series', 'firstMs', 'lastMs', 'lastArrivalMs');
const source = {
  ...sourceAsIs,
  url: text,
  tls: flag,
  ...journal,
  setAside: list({ reason, count: int }),
  obstacle: blockingError,
  health,
  problems: list({ ...omit(sourceView.shape.problems.element, 'lastMs'), why: text, step: textOrNull, lastAt: time, command: textOrNull }),
  gaps: list({ ...omit(sourceView.shape.gaps.element, 'fromMs', 'toMs'), why: text, from: time, to: time }),
  facts: texts,
  machine,
};
const withToken = object({ ...source, token: textOrNull }, '`token` is shown only this once. Only a listener has one.');
const feedAsIs = { ...omit(feedView, 'everyReading', 'cadence', 'recent', 'isKeptGoing'), ...omit(cadenceView, 'firstMs') };
const subscribers = list({ ...omit(listingBuyerView, 'isActive'), buyerName, active: flag, earned: coins });
const feed = {
  ...feedAsIs,
  from: time,
  price: coins,
  checkOnDelivery: flag,
  terms,
  earned: coins,
  subscribers,
  warnings: texts,
  obstacle: blockingError,
  health,
};
const columnCoverage = list({ ...omit(columnCoverageView, 'longestGapFromMs'), longestGapFrom: time });
const periods = list({ start: time, end: time, ...omit(feedPeriodView, 'startMs', 'endMs'), reason, columns: columnCoverage.nullable() });
const suggestedEvery = feedPlanView.shape.suggestedEvery.unwrap().extend({ why: text }).nullable();
const withLink = 'The `link` of an unlisted feed is **secret**.';
const subscriptionAsIs = omit(subscriptionView, 'fromMs', 'untilMs', 'cadence', 'conditions', 'terms', 'recent');
const spending = { price: coins, budget: coins, spent: coins, months: list({ month: text, paid: int, cost: coins }) };
const newVersion = object({ ...newVersionView.shape, price: coins, terms: textOrNull }).nullable();
const summary = {
  ...subscriptionAsIs,
  ...pick(cadenceView, 'every', 'takes', 'hours'),
  ownerName,
  newVersion,
  ...spending,
  from: time,
  until: time,
  warnings: texts,
  obstacle: blockingError,
  health,
};
const withTable = '`notInTable` counts the paid periods that the table lacks.';
const subscription = object(
  {
    ...summary,
    periods: list({
      start: time,
      end: time,
      ...omit(deliveryView, 'startMs', 'endMs'),
      reason,
      rounding: texts,
      columns: columnCoverage.nullable(),
    }),
  },
  `${withTable} \`periods\` has the latest 10,000 that have ended, oldest first. \`inTable\` is null unless a paid period has been compared with the table. Coverage, gaps and rounding are given for the latest 50 paid periods, and \`columns\` only by \`show\`.`,
);
const exportedPeriods = object({ file, periods: int, rows: int, warnings: texts });
const fleetSummary = { ...omit(fleetSummaryView, 'sinceMs'), since: time, spent: coins };
const fleetMachine = {
  ...omit(fleetMachineView, 'lastDeliveryMs'),
  lastDelivery: time.nullable(),
  spent: coins,
  budgetLeft: coins.nullable(),
  health,
  warnings: texts,
};
const fleet = { ...fleetSummary, ...pick(fleetView, 'template'), machines: list(fleetMachine) };
const funds = { balance: coins, workingBalance: coins, toppedUp: coins, topUpsLeft: coins, earned: coins, spent: coins };
const shared = {
  ...pick(shareView, 'shareId', 'kind', 'title', 'periodSeconds', 'delivered'),
  side: z.enum(['owner', 'partner']),
  price: coins,
  from: time.nullable(),
  until: time.nullable(),
  delivery: object({ ...pick(shareDeliveryView, 'state', 'cause'), why: text, remedy: textOrNull }).nullable(),
  obstacle: blockingError,
};
const share = {
  ...shared,
  ...pick(shareView, 'state', 'listingId', 'datasetId', 'with', 'openOffers'),
  partner: textOrNull,
  partnerName: textOrNull,
  attempts: list({ address: text, name: textOrNull, time, canBeConfirmed: flag }),
  stretches: list({ from: time, until: time }),
};
const savedShare = { ...share, file, networkCode: text, mail: z.array(text), sender: textOrNull, admissionId: textOrNull };
const invitation = {
  ...shared,
  ...pick(invitationView, 'state', 'code', 'isConfirmed', 'offerId', 'subscriptionId', 'into'),
  owner,
  ownerName,
  terms,
};

const delegate = {
  ...omit(delegateView, 'locked', 'lastTradeSeconds'),
  ...funds,
  lastTrade: time.nullable(),
  expires,
  obstacle: error.omit({ consequence: true }).nullable(),
};

export const jsonFields = {
  demo: object(
    { holds: flag, checks: texts, kept: object({ folder: text, passphrase: text }).nullable(), trial },
    '`passphrase` is **secret**. `trial` appears if the data does not meet the request.',
  ),
  completion: object({ shell: text, script: text }),

  'network certificates renew': object(
    { code: text, resumed: flag, needRestart: texts, behind: texts },
    '`needRestart` lists the services that still present an old certificate, and `behind` those that lack the new network file.',
  ),
  'network create': object({ name, home: text, file }),
  'node up': object(
    { name, address: text },
    'Without `--no-start`, it prints [its log](operate/monitor.md#logs), and these fields are the data of the event `node-ready`.',
  ),
  'node invite': object(
    { networkCode: textOrNull, invitations: list({ ...issuedInvitation, file, isNew: flag }) },
    '`isNew` is false for a file that existed. The first `networkCode` is null if the files have different codes.',
  ),
  'node invitations': list(issuedInvitation, 'The names in `usedBy` and `refused` are those that the applicants have typed.'),
  'node withdraw': object({ invitations: list(issuedInvitation) }),
  'node role': service,
  'network start': service,
  'network upgrade': object(
    { upgraded: flag, market: textOrNull, threshold: int, proxies: z.array(z.unknown()), behind: texts, retired: texts },
    'The fields after `upgraded` appear if you change the storage nodes. `retired` lists the nodes that only earlier markets need.',
  ),
  'network fund': object({ to: text, coins }),
  'network members list': list({ ...operator.epochView.shape.validators.element.shape, ...epoch.shape }),
  'network members add': epoch,
  'network members remove': epoch,
  'network members replace': epoch,
  'network nodes': object(
    { nodes: texts, agreement: int, changed: flag, behind: texts },
    '`agreement` appears on an external chain. `changed` and `behind` appear with `--add`, `--remove` or `--agreement`. `behind` lists the services that lack the new network file.',
  ),
  'network checkpoint': object(
    {
      ...pick(operator.checkpointView, 'state', 'checkpoint', 'mayPublish'),
      steps: list({ text, isDone: flag.nullable() }),
      changed: flag,
      behind: texts,
    },
    '`isDone` is null if the program cannot check the step. `changed` and `behind` appear with `--publish`, as for `network nodes`.',
  ),
  'network anchor': list(
    { home: text, ...verification, ...pick(verificationView, 'anchor', 'conflict') },
    '`anchor` is the newest verified block. `conflict` has the blocks of a fork with their votes; save it before `--reset`.',
  ),
  'network use': object(usedFileView.shape, '`addresses` are the hosts and ports of the chain.'),
  'network reconcile': object(
    {
      ...pick(reconciliationView, 'state', 'olderFile', 'lost', 'lostOffers'),
      foundAt: time.nullable(),
      unpaid: list({ ...omit(unpaidView, 'startMs', 'endMs'), start: time.nullable(), end: time.nullable() }),
      problem: textOrNull,
    },
    '`unpaid` is the data that has arrived, and whose payment the network has lost. Its `price` is in wei.',
  ),
  'network settlement': list({ ...omit(settledMonthView, 'lines'), ...settled }),
  'network letterhead': object({ issuer: text, closing: text, recipients: list({ applicationId: text, address: text }) }),
  'network rate': object(
    { currency: textOrNull, rates: list({ from: text, value: text }), changed: flag, behind: texts },
    '`changed` and `behind` appear with `--set` or `--remove`, as for `network nodes`.',
  ),
  'network misbehaviour': list({ ...omit(operator.misbehaviourView, 'blockNumber', 'transactionHash'), recordedAt: time, block }),
  'network show': z.looseObject({ signer: text, signerCode: text }).describe('The other fields are the content of the network file.'),
  verify: object({ block, ...header, final: flag, time, transactions: int, signers: list({ group: int, keys: texts }) }),

  'authorities init': object({ name, address: text, account: text }),
  'authorities node': object({ node: textOrNull }, '`node` is null if the authority uses the chain nodes of the network file.'),
  'authorities list': object(
    survey,
    '`mayFail` is the number of working authorities minus a majority, and may be negative. `handOverPending` is null if the chain is unreachable.',
  ),
  'authorities change': object(
    changedAuthorities,
    '`faulty` names the companies that sent invalid data. `unfunded` lists the accounts that have no coins for fees.',
  ),
  'webhook set': webhook,
  'webhook show': webhook,
  'webhook test': webhook,
  'webhook remove': webhook,
  'network health': object({ ...networkHealthView.shape, reach, findings }, '`trading` is `possible`, `stopped` or `unknown`.'),
  'node status': object(
    {
      ...nodeStatusView.shape,
      authorityError: textOrNull,
      companies: list({ ...nodeStatusView.shape.companies.element.shape, problems: texts }),
      changes: list({ ...nodeStatusView.shape.changes.element.shape, step: text, error: textOrNull }),
      reach,
      findings,
      limits: texts,
      switchOff: object({ ...nodeStatusView.shape.switchOff.shape, reasons: texts }),
    },
    'An unknown figure is null. `authorityError` says why your own authority does not answer. `disk.daysUntilFull` is also null if the use of the disk does not grow.',
  ),
  'authorities split': object({ ...changedAuthorities, backups: list({ file, savedAt: time }) }),
  'authorities approve': object(proposal).or(list(proposal)).describe('Prints the list if you give no id. `words` describes the proposal.'),

  'node found': object(
    { id: textOrNull, code: textOrNull, words: textOrNull, founded: flag, file: textOrNull },
    '`file` is null until the network is founded. `id`, `code` and `words` are null if it was founded before.',
  ),
  'node add': plan,
  'node remove': plan,
  'node move': plan,
  'node close-old-ports': object({ port: int }),

  'node ceremony': plan,
  'ceremony begin': object(ceremony),
  'ceremony contribute': object({ contributor: contributors.element, rehearsal: flag }),
  'ceremony check': object(
    { keys: object({ kind: text, contributors }), open: object({ host: text, ...ceremony }).nullable(), mine: texts, dropped: flag },
    "`mine` lists the codes of your contributions. `dropped` is true if one of them is missing from the open ceremony or the network's keys.",
  ),
  'ceremony finish': operatorOperations['ownNetwork.finishCeremony'].response,
  'ceremony cancel': object({ cancelled: flag }),

  validator: service,
  'validator init': object({ ...operator.listedValidatorView.shape, file }),
  pkg: service,
  'pkg list': list(omit(operator.applicationView, 'submittedAtMs', 'address')),
  'pkg approve': object(
    { ...approved, applications: list(approved).optional() },
    '`coins` and `needsRepeat` appear with `--coins`. With several ids, `applications` has these fields for each.',
  ),
  'pkg refuse': decision,
  'pkg revoke': decision,
  'pkg revoke-pseudonym': object({ address: text }),
  'pkg name': object(operator.decidedNameView.shape),
  'pkg role': object(operator.decidedRoleView.shape),
  'pkg compare': object({ sameFile: flag, ...omit(operator.comparisonView, 'isSameFile') }),
  proxy: service,
  'proxy init': object({ url: text, signingKey: text, networkSigner: text, file }),
  'proxy quota': object({ totalBytes: int, perPseudonymBytes: int }),
  'proxy storage show': object(storage, 'A disk has `folder`, and a bucket has the fields after it.'),
  'proxy storage s3': moved,
  'proxy storage disk': moved,
  judge: object({ offerId, asRecorded: flag, ...operator.judgementView.shape, decided: flag }),

  'passphrase change': object({ home: text, homes: int }, '`homes` counts the homes that have the new passphrase.'),
  'clock show': object({ time, jumpedDays: int }),
  'clock confirm': object({ time, jumpedDays: int }),
  'backup save': object(backup),
  'backup check': object(backup),
  'backup schedule set': object(schedule),
  'backup schedule show': object(schedule, 'Without a schedule, only `scheduled` is printed.'),
  'backup schedule stop': object({ scheduled: flag }),
  'backup restore': object({ ...backup, home: text }),

  join: object(
    { home: text, ...application, phrase: textOrNull, connectionTest, ...enrolled },
    `\`phrase\` is **secret**. It is null if you entered it. An invitation that admits adds the fields of \`identity enrol\`. ${withApprovers}`,
  ),
  'identity apply': object(application, withApprovers),
  'identity phrase': object({ phrase: text }, '`phrase` is **secret**.'),
  'identity add-role': object({ ...roleRequestView.shape, reason }),
  'identity show': object(
    {
      ...application,
      roles: texts,
      reason,
      expires,
      pseudonyms: accounts,
      names: list({ ...pick(namingView, 'address', 'name', 'state'), reason }),
    },
    `\`expires\` is the earliest date of all pseudonyms. ${withApprovers}`,
  ),
  'identity enrol': object(enrolled, 'If the command fails for lack of coins, `needCoins` lists the addresses that need some.'),
  'identity renew': object({ pseudonyms: list({ ...pseudonym, expires, revoked: flag, renewed: flag }) }),
  'identity name': object({ ...pick(namingView, 'address', 'name', 'state', 'needed', 'companies'), reason, becomesPublic: texts }),
  'identity withdraw': object({ to: text, coins, block }),
  'identity restore': object({ restored, missing: list({ kind: text, id: text, what: text, why: text }), pending: int }),
  statement: list(
    { coins, ...omit(settledMonthView, 'lines'), trades: int, endedAt: time, ...statementEntry, otherName: textOrNull },
    'Without a month, each entry is a month. With a month, each entry is a trade. `money` is null if there is no rate.',
  ),
  fees: object({ limit: coins, chargesFees: flag }),
  activity: object({ ...namedOffer, events: list(event) }),
  'history list': list(
    { ...activity, title: textOrNull, other: textOrNull, moved: object({ how: text, coins }).nullable() },
    "`step` is a name such as `Ended.paid`, and `other` is the other party's address. If the chain does not answer, the command lists what it read last, with a warning.",
  ),
  'history export': object({ file }),
  'people list': list(personView.shape, 'The command warns if its data is old.'),
  'people name': object(pick(personView, 'address', 'name')),
  outbox: list({ ...omit(outboxView, 'method'), since: time }),
  status: object(
    {
      ...status,
      connection,
      connectionTest,
      ...freshness,
      ...verification,
      reconciliation: reconciliationView.shape.state,
      authorities: texts,
      needed: int,
      warnings: list({ company: text, warning: text, time }),
      updatesNeeded,
      health: healthEntries,
    },
    'The exit status is 0 even if services are down. `connection` says [what answers](spec/health.md#the-connection), and `verification` how answers are checked. A home keeps warnings only while `run` runs.',
  ),
  run: log('Runs until it is stopped, and prints [its log](manual/scripts.md#the-log).'),

  'dataset inspect': object(
    { rows, columns: inspectedColumns, time: inspectedTime, series: z.unknown(), ...reading, preset: textOrNull },
    '`kind` is `time`, `number`, `category` (few different texts) or `text`. `min`, `max` and `sum` are exact decimals in the unit of the file. `first` and `last` have a zone only if the file or `--zone` gives one. `duplicates` counts rows that repeat an earlier time. `series` lists the sensors of a table with one row per sensor and time. `preset` appears with `--home`.',
  ),
  'dataset import': object({ ...table, ...reading }),
  'dataset cut': object(
    { ...table, ...reading, name, partOf: datasetId, isNew: flag },
    '`partOf` is the id of the source. `isNew` is false if the same cut was made before.',
  ),
  'dataset publish': object({ ...pick(datasetView, 'datasetId', 'state', 'datasetRoot'), block }),
  'dataset pause': object(pick(datasetView, 'datasetId', 'state')),
  'dataset copy': object({ datasetId, name, rows, columns: list(column) }),
  'dataset remove': object({ datasetId, removed: flag }),
  'dataset delete': object(
    { ...deletion, parts: list(deletion), keptParts: list({ datasetId, name }) },
    'The state is `deleting` while a storage node must be asked again. Both states exit with 0.',
  ),
  'dataset rename': object({ datasetId, name }),
  'dataset archive': object({ datasetId, archived: flag }),
  'dataset unarchive': object({ datasetId, archived: flag }),
  'dataset confirm-units': object({ datasetId, confirmed: flag }),
  'dataset list': list(
    { ...deletion, state: text, partOf: datasetId, misreadUnits: list({ title: text, recorded: text, inFile: text }), archived: flag },
    'A part follows its source, whose id is `partOf`. `misreadUnits` appears if [a unit may be wrong](manual/import.md#units-of-older-datasets). Unfinished deletions follow, as `dataset delete` prints them.',
  ),
  'dataset show': object(
    {
      ...dataset,
      importedAt: time,
      file: object(original),
      columns: list(column),
      partOf: datasetId,
      block,
      warnings: texts,
      obstacle: blockingError,
    },
    '`offers` is their number. `obstacle` is an error or null.',
  ),
  'dataset history': list(
    { ...event, time, ...pick(activityView, 'offerId', 'fields') },
    '`fields` holds the event as the contract recorded it, with amounts in [wei](manual/scripts.md#amounts).',
  ),
  'dataset watch start': watched,
  'dataset watch show': watched,
  'dataset watch stop': watched,
  'dataset preset list': list(pick(presetView, 'name', 'header', 'units', 'columns')),
  'dataset preset remove': object({ name, removed: flag }),

  'offer check': object(
    { holds: flag, trial, preview, together },
    '`--preview` adds `preview`, as in `offer preview`, and `together`, which is null without earlier previews of these readings. Each entry of `conditions` has `holds` and `found`, and `inColumnUnit` (`unit`, `bound`, `found`) if the column has another unit. A column with a doubt has `fits: false`, and `found` is null if its unit gives another number.',
  ),
  'offer make': object(
    { holds: flag, trial, deposit: coins, ...namedOffer, block },
    `The fields after \`trial\` appear if the data meets the request. With \`--only-asked\`, \`datasetId\` is the part. ${offerStates} Only a trade of version 1 has \`block\`.`,
  ),
  'offer preview': object(
    { offerId, ...preview.shape, checked: flag, judges: object({ outdated: texts, silent: texts }) },
    'A run has `time`, `count`, `least`, `mean` and `greatest`. `sample` is a list of rows. Values are decimal strings in the unit of their column, or null.',
  ),
  'offer continue': object({ ...namedOffer, block }, 'Only a trade of version 1 has `block`.'),
  'offer list': list(namedOffer, offerStates),
  'offer earnings': payments,
  'offer revoke': object({ ...offer, block, revoked: flag }),
  'offer claim': endedOffer,
  'offer expire': endedOffer,
  'offer post': object({ needed: flag, ...offer, block }, onlyVersion1),

  'request publish': object({ requestId, state: text, block, checkOnDelivery: flag }),
  'request continue': object({ requestId, state: text, block }),
  'request list': list(
    { requestId, state: text, requirement, marketClosed: flag },
    '`marketClosed` appears if the request was published before the PKG was split.',
  ),
  'request open': list({ ...request, match: object(match) }, '`--can-meet` adds `match`, the best dataset.'),
  'request export': object({ ...exported, rows, purchases, leftOut: list({ offerId, reason: z.enum(leftOutReasons), text }) }),
  'request offers': list(
    { ...namedOffer, ...stated, sales: object({ paid: int, atFault: int }).nullable(), checkOnDelivery: flag },
    "If `columns` is null, the program could not verify the offer's description. Do not buy such an offer.",
  ),
  'request show': object({ ...request, ...pick(requirementView, 'state', 'mine', 'offers', 'marketClosed'), deposit: coins }),
  'request close': object({ requestId, closed: flag }),
  'request discard': object({ requestId, discarded: flag }),
  'request check': object(
    { possible: flag, problem: textOrNull, requirement, samples: list({ file, holds: flag, trial }) },
    '`--sample` adds `samples`. The exit status is 1 if no data can meet the conditions, or if a sample does not.',
  ),
  'request prices': object({ sales: int, low: textOrNull, median: textOrNull, high: textOrNull }, 'The prices are null if `sales` is 0.'),
  'request past': list({ requestId, price: coins, paid: int, requirement }, 'The newest request comes first.'),
  'request matches': list(
    match,
    'The best match comes first. The verdict `meets` means that the dataset can be offered as it is, or with `--only-asked` if `onlyAsPart` is set.',
  ),
  'request wanted': list({ datasetId, requests: int }, '`requests` counts the open requests that the dataset can be offered for.'),
  'request fund': object({ needed: flag, block }, onlyVersion1),
  'request reclaim': object({ needed: flag, block }, onlyVersion1),

  'purchase fetch': purchaseStep,
  'purchase accept': purchaseStep,
  'purchase receive': purchaseStep,
  'purchase confirm': purchaseStep,
  'purchase save': object({ file, ...original, origin: file }),
  'purchase export': object(exported),
  'purchase list': list(purchase, purchaseStates),
  'purchase received': list(
    { offerId, requestId, datasetId, ...original, rows, columns: list({ title: text, unit: text }) },
    'The newest data comes first.',
  ),
  'purchase delete': object({ offerId, deleted: flag }),
  'purchase check': object(
    { holds: flag, checks: list({ what: text, found: text, recorded: text, holds: flag }) },
    'The exit status is 1 if the data differs from its record.',
  ),
  'purchase origin': object({
    offerId,
    owner,
    ownerName,
    requirement,
    price: coins,
    extent: stated.extent,
    terms,
    ...notes,
    warnings: texts,
  }),
  'purchase spending': payments,
  'purchase acknowledge': object({ needed: flag, ...purchase, block }, onlyVersion1),
  'purchase not-delivered': object({ needed: flag, ...purchase, block }, onlyVersion1),
  'purchase refund': object({ ...purchase, block }),

  'catalogue list': list(entry, `${withPrice} A feed's \`datasetId\` is null.`),
  'catalogue add': object(ownEntry, withEarnings),
  'catalogue remove': object({ datasetId: datasetId.nullable(), removed: flag, listingId }),
  'catalogue show': object(
    { listed: flag, ...ownEntry, trackRecord: trackRecordView.nullable() },
    `If \`listed\` is false, the listing has ended, or the fields show the entry that the dataset would get. ${withEarnings} \`trackRecord\` is null for a dataset, and while the chain does not answer.`,
  ),
  'catalogue approve': object({ listingId, buyer: text, approved: flag }),
  'catalogue deposits': object(
    { limit: wei, locked: wei, limitCoins: coins, lockedCoins: coins },
    '`limit` and `locked` are in [wei](manual/scripts.md#amounts).',
  ),
  'catalogue sales': object({ owner, ...pastTradesView.shape }),
  'catalogue buy': object(
    { ...purchase, offerId: offerId.nullable(), listingId, price: coins, order: order.state, ownerName },
    'The first six fields are those of `purchase confirm`. Until an offer is bought, `state` is `waiting` and `offerId` is null. `order` is the state in `catalogue orders`.',
  ),
  'catalogue orders': list(order),
  'catalogue cancel': object(order),
  'terms set': object({ terms }, '`terms` is the hash of the terms.'),
  'terms show': object({ terms, text: textOrNull }),

  'source add': withToken,
  'source browse': list(
    { ...omit(machineItemView, 'atMs', 'recent'), parent: textOrNull, at: time.nullable(), note: textOrNull },
    'An item with a `series` can be given to `--pick`. A failed connection has a code that begins with `MACHINE_`.',
  ),
  'source watch': log('Prints a line for each new value, with `time`, `event` and `data` (`id`, `value`, `at`, `note`).'),
  'source change': object(source, '`--pick` replaces the earlier choice. `machine` is null for a listener or a folder.'),
  'source certificate': object({ ...omit(certificateView, 'fromMs', 'untilMs'), from: time, until: time, pem: text, file: textOrNull }),
  'source list': list(source),
  'source show': object({ ...source, series: list({ ...omit(sourceSeriesView, 'lastMs'), lastAt: time }) }),
  'source rule': object({
    rule,
    saved: flag,
    fields: texts,
    messages: list({
      arrivedAt: time,
      text,
      readings: list({ series: text, value: text, unit: textOrNull, at: time }),
      setAside: list({ series: textOrNull, why: text }),
    }),
  }),
  'source answer': object(source),
  'source reset': object(source),
  'source continue': object(source),
  'source token': withToken,
  'source remove': object({ name, removed: flag }),
  'source import': object({ ...table, name, warnings: texts }),

  'feed add': object(
    {
      ...feed,
      periods,
      ...pick(feedPlanView, 'suggested', 'suggestedPromise', 'suggestedTakes', 'suggestedPeriodSeconds', 'proofs', 'proofSeconds'),
      suggestedEvery,
      becomesPublic: texts,
    },
    `${withLink} With \`--dry-run\`, the command prints only \`conditions\`, \`warnings\` and the fields from \`periods\` on.`,
  ),
  'feed change': object(feed),
  'feed list': list(feed, withLink),
  'feed show': object(
    { ...feed, periods },
    'A period is `outside` if it misses the conditions, and `waiting` if it is for sale. Its `columns` need `--coverage`.',
  ),
  'feed pause': object(feed),
  'feed resume': object(feed),
  'feed end': object(feed),
  'feed approve': object({ name, buyer: text, approved: flag }),

  'subscription add': subscription,
  'subscription list': list(summary, withTable),
  'subscription show': subscription,
  'subscription change': subscription,
  'subscription accept': subscription,
  'subscription export': exportedPeriods,
  view: object(
    {
      ...pick(viewerOutline, 'axis'),
      from: textOrNull,
      until: textOrNull,
      periods: list({ start: time, end: time, ...pick(viewerPeriods, 'state', 'count') }),
      series: list({ machine: text.optional(), title: text, unit: text, ...viewerStatistics.shape }),
      reason: textOrNull.optional(),
      cause: viewerPeriod.shape.cause.unwrap().extend({ from: time, to: time }).nullish(),
      titles: texts.optional(),
      rows: z.array(texts).optional(),
      totalRows: int.optional(),
      file: text.optional(),
      warnings: texts,
    },
    '`reason` and `cause` come with `--period`, `titles` and `rows` with `--rows`, `file` with `--out`, and `machine` with a fleet.',
  ),
  'subscription found': list(
    {
      ...omit(foundSubscriptionView, 'nextMs', 'untilMs'),
      price: coins,
      budget: coins,
      spent: coins,
      budgetLeft: coins,
      problem: reason,
      next: time.nullable(),
      until: time.nullable(),
    },
    '`next` is the start of the first period after those that you have bought. `problem` says why the listing cannot be read.',
  ),
  'subscription continue': subscription,
  'subscription resume': subscription,
  'subscription stop': subscription,

  'fleet create': object({ ...fleet, file }, '`file` comes with `--out`.'),
  'fleet add': object(fleetMachine, '`code` comes with an invitation. Tell it to the owner by phone.'),
  'fleet list': list(fleetSummary),
  'fleet show': object(fleet, '`coverage` is the percentage of the due periods of the last 30 days that were delivered.'),
  'fleet template': object({ file }),
  'fleet change': object(fleet),
  'fleet export': exportedPeriods,
  'fleet remove': object(fleet),
  'fleet dissolve': object({ removed: flag }),

  'share add': object({ ...savedShare, columns: texts, becomesPublic: texts }, '`until` is the first moment that is not shared.'),
  'share accept': object(
    { ...invitation, home: text, phrase: textOrNull, applicationId: text, connectionTest, file },
    'A new home has `home`, `phrase`, `connectionTest` and `applicationId`. With `--delegate`, only `shareId` and `file` are set.',
  ),
  'share list': list(
    { ...share, ...invitation, state: z.enum([...share.state.options, ...invitation.state.options]) },
    'By its `side`, an entry has the fields of `share confirm` or of `share accept`.',
  ),
  'share confirm': object(share),
  'share save': object(savedShare),
  'share end': object(share),
  'share leave': object({ removed: flag }),

  'delegate create': object({ home: text, ...delegate }),
  'delegate list': list(delegate),
  'delegate deliveries': list({ ...omit(delegateDeliveryView, 'atSeconds'), offeredAt: time, price: coins }),
  'delegate change': object(delegate),
  'delegate renew': list(delegate),
  'delegate end': object(delegate),
};

export type CommandName = keyof typeof jsonFields;
type Entry<Value> = Value extends (infer Item)[] ? Item : Value;
type Some<Value> = unknown extends Value ? unknown : { readonly [Key in keyof Value]?: Some<Value[Key]> | undefined };
/** Some of the fields that a command prints, or of an entry of its list. A command that fails prints what it has, and `error`. */
export type Json<Name extends CommandName> = Some<Entry<z.infer<(typeof jsonFields)[Name]>> & { error: z.infer<typeof error> }>;
