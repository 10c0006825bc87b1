/**
 * Declares, as zod schemas, the fields that each command prints with `--json`. Most fields are taken from *views*, the result objects that
 * commands get from the program's operations. A command prints only what is declared here. json-schema.ts explains the helper functions.
 * The output conversion, docs/reference/commands.md and the tests' check are all derived from these declarations. After a change, run
 * `npm test -- test/unit/core/cli/command-line.test.ts -u`.
 */

import { z } from 'zod';
import { changesShape } from '../../dataset/table/changes.ts';
import { alarmView, limitView } from '../../features/alarms/operations/alarms.ts';
import { delegateDeliveryView, delegateView } from '../../features/delegates/operations/delegates.ts';
import { feedPeriodView, feedPlanView, feedView } from '../../features/feeds/operations/feeds.ts';
import { fleetMachineView, fleetSummaryView, fleetView } from '../../features/fleets/operations/fleets.ts';
import {
  correctionPlanView,
  customerView,
  machinePlanView,
  matchedColumn,
  sentPeriodView,
  supplyView,
} from '../../features/fleets/operations/invited-fleets.ts';
import {
  cadenceView,
  columnCoverageView,
  listingBuyerView,
  orderView,
  ownListingView,
  pricedView,
  trackRecordView,
} from '../../features/listings/operations/listings.ts';
import { queueEntryView } from '../../features/shares/operations/queue.ts';
import { invitationView, shareView } from '../../features/shares/operations/shares.ts';
import * as machines from '../../features/sources/operations/machines.ts';
import { problemView, sourceSeriesView, sourceView } from '../../features/sources/operations/sources.ts';
import { viewerPeriod, viewerPeriods } from '../../features/subscriptions/operations/period-viewer.ts';
import {
  deliveryView,
  foundSubscriptionView,
  periodFinding,
  subscriptionView,
} from '../../features/subscriptions/operations/subscriptions.ts';
import { issuedAdmissionView, pseudonymLimitView } from '../../network/operations/admissions.ts';
import { networkHealthView } from '../../network/operations/network-health.ts';
import { nodeStatusView } from '../../network/operations/node-status.ts';
import { operatorOperations } from '../../network/operations/operator.ts';
import * as operator from '../../network/operations/operator-views.ts';
import { owedWei, settledMonthView, statementOperations } from '../../network/operations/statements.ts';
import { planProgressSchema } from '../../network/rules/nodes/plan-progress.ts';
import { connectionProblemView } from '../../platform/operations/connection.ts';
import { healthEntryView, healthView } from '../../platform/operations/health.ts';
import { identityOperations, roleRequestView } from '../../platform/operations/identity.ts';
import { namingView } from '../../platform/operations/naming.ts';
import {
  blockProofView,
  ceremonyView,
  freshnessView,
  networkStatusView,
  trustView,
  usedFileView,
  verificationView,
} from '../../platform/operations/network.ts';
import { errorView, localizedText, seconds, wei } from '../../platform/operations/shapes.ts';
import { scheduleView } from '../../platform/operations/unattended.ts';
import { viewerOutline, viewerStatistics } from '../../platform/operations/viewer.ts';
import { webhookView } from '../../platform/operations/webhook.ts';
import { auditorSchema } from '../../platform/rules/chain/auditors.ts';
import { confirmationsSchema } from '../../platform/rules/network/confirmations.ts';
import { comparisonView as evidenceComparison, evidenceView } from '../../program/operations/evidence.ts';
import { activityView, outboxView, personView } from '../../program/operations/history.ts';
import { disclosureView, holderView } from '../../program/operations/holders.ts';
import { checkResult, protectionStep, protectionView } from '../../program/operations/protection.ts';
import { reconciliationView, unpaidView } from '../../program/operations/reconciliation.ts';
import { testChecks } from '../../proofs/conditions/requirement.ts';
import { qualityReportShape } from '../../proofs/quality-report/report.ts';
import { catalogueEntryView, pastRequestView, pastTradesView } from '../../trade/operations/catalogue.ts';
import {
  columnView,
  datasetView,
  importReport,
  keptVersions,
  presetView,
  similarDataset,
  watchedFolderView,
} from '../../trade/operations/datasets.ts';
import { deletionView, nodeDeletionView } from '../../trade/operations/deletions.ts';
import { statedView } from '../../trade/operations/offers.ts';
import { previewOperations, previewView } from '../../trade/operations/previews.ts';
import { checksView, leftOutReasons, receivedView } from '../../trade/operations/purchases.ts';
import { matchView, requirementView, termsView } from '../../trade/operations/requests.ts';
import type { PlannedField } from './json-conversion.ts';
import { derive, field, flat, omit, optional, pick, renamed } from './json-schema.ts';

/** Declares a command that prints one object. `note` is Markdown for docs/reference/commands.md, which also lists enum values. */
const object = <Fields extends z.ZodRawShape>(fields: Fields, note = '') => z.strictObject(fields).describe(note);
const list = <Fields extends z.ZodRawShape>(fields: Fields, note = '') => z.array(z.strictObject(fields)).describe(note);
const log = (note: string) => z.never().describe(note);
const named = <Schema extends z.ZodType>(name: string, schema: Schema) => field(schema, { name });
const unchanged = <Schema extends z.ZodType>(schema: Schema) => field(schema, { conversion: 'none' });

const text = z.string();
const texts = z.array(text);
const blockActivities = list({ ...operator.blockView.shape.activities.element.shape, wei: named('amount', wei.nullable()) });
const int = z.int();
const flag = z.boolean();
const textOrNull = text.nullable();
const messages = z.array(localizedText);
/** A time or an amount of coins that the command has already formatted, because its text output uses the same form. */
const time = text;
const coins = text;
const weiAndCoins = field(wei, { inWeiAndCoins: true });
const block = int.nullable();
const blockNumber = named('block', block);
const { datasetId, name, rows } = datasetView.shape;
const { requestId, listingId, owner } = orderView.shape;
const offerId = text;
const file = text;
const terms = textOrNull;
const reason = field(textOrNull, { conversion: 'textOrNull' });
/** Company names that the network's operators have confirmed. */
const ownerName = textOrNull;
const buyerName = textOrNull;
const expires = seconds.nullable();
/** The conditions of a request, in the format of its version. */
const requirement = z.unknown();
const words = named('requirement', requirement);
const testCheck = z.enum(testChecks).optional();
const proofPlan = { requestVersion: int.optional(), expectedRows: int.optional(), provingSeconds: int.optional() };
const error = errorView.omit({ data: true });

const service = log('Runs until it is stopped, and prints [its log](../operate/monitor.md#logs).');
const epoch = object(pick(operator.epochView, 'epoch', 'sinceBlock'));
const distributed = optional({ changed: flag, behind: texts });
const month = omit(settledMonthView, 'lines');
const settled = omit(settledMonthView.shape.lines.element, 'isSettled', 'markedAtMs');
const header = pick(operator.blockDetailView, 'hash', 'parentHash', 'epoch', 'view', 'stateRoot');
const members = list({ ...operator.authoritiesView.shape.members.element.shape, account: text });
const survey = { ...pick(operator.authoritiesView, 'threshold', 'mayFail', 'handOverPending'), members };
const changedAuthorities = { ...survey, isNew: flag, faulty: texts, unfunded: texts };
const webhook = object(
  { ...pick(webhookView, 'host', 'waiting'), withValues: flag.optional(), failure: textOrNull },
  '`host` is null if no webhook is set.',
);
const plan = object(
  { id: textOrNull, code: textOrNull, words: textOrNull, ...pick(planProgressSchema, 'state', 'missing') },
  '`missing` lists companies that have not approved. `id`, `code` and `words` are null if there is nothing to change.',
);
const proposal = {
  ...pick(operator.proposalView, 'id', 'state', 'proposer', 'signed', 'waitsFor', 'needed'),
  words: localizedText,
  remarks: messages,
  untilMs: field(int, { conversion: 'timeInWholeSeconds' }),
};
const { contributors } = ceremonyView.shape;
const ceremony = {
  phase: int,
  isRehearsal: named('rehearsal', flag),
  contributors,
  isQuality: named('qualityOnly', flag.optional()),
  quality: object({ contributors }).optional(),
};
const decision = object(pick(operator.applicationView, 'applicationId', 'state'));
const approved = { ...decision.shape, ...optional({ coins, needsRepeat: flag }) };
const admissionUse = object({ applicationId: text, name: text, atMs: named('time', int) });
const issuedInvitation = {
  ...issuedAdmissionView.shape,
  ...renamed(issuedAdmissionView, { admissionId: 'id', startingCoins: 'coins' }),
  usedBy: admissionUse.nullable(),
  refused: z.array(admissionUse),
};
const bucket = optional({ endpoint: text, region: text, bucket: text, prefix: text, awsProfile: text.optional() });
const storage = { storage: text, folder: text.optional(), ...bucket };
const moved = object({ ...storage, files: int, lost: texts }, '`files` and `lost` appear if the command moved the stored files.');
const backupCounts = { bytes: int, documents: int, datasets: int, received: int, ciphertexts: int, readingBytes: int };
const backup = { file, kind: text, createdAtMs: named('savedAt', int), ...backupCounts };
const schedule = {
  ...pick(scheduleView, 'folder', 'everyHours', 'keep', 'kept', 'lastAtMs', 'nextAtMs'),
  isOverdue: named('overdue', flag),
  failure: textOrNull,
};

const approvers = optional(pick(identityOperations['identity.apply'].response, 'needed', 'companies'));
const application = { applicationId: textOrNull, state: textOrNull, ...approvers };
const withApprovers = '`needed` and `companies` appear if the network has several authorities.';
const pseudonym = { index: int, address: text };
const enrolment = { expires, isRevoked: named('revoked', flag) };
const enrolled = { pseudonyms: list(pseudonym), startingCoins: coins.nullable(), needCoins: texts.optional() };
const account = { balance: named('coins', wei), credit: named('toWithdraw', wei), ...enrolment };
const naming = { ...pick(namingView, 'address', 'name', 'state'), reason };
const restored = list({ kind: text, id: text, state: text, known: flag });
const statementEntry = statementOperations['statement.get'].response.shape.entries.element;
const event = { event: text, blockNumber, transactionHash: text };
const timedEvent = { atSeconds: named('time', seconds), ...event };
const verification = { ...renamed(verificationView, { state: 'verification' }), liars: list({ url: text, atMs: named('time', int) }) };
const connectionTest = object({ passed: flag, problem: flat(connectionProblemView.nullable()) });

const column = renamed(columnView, { name: 'title', type: 'kind', unit: 'unit' });
const questions = list(pick(importReport.shape.questions.unwrap().element, 'about', 'needsAnswer', 'choices', 'suggested'));
const reading = { decisions: messages, questions, losses: messages };
const importedColumns = list(pick(importReport.shape.columns.element, 'title', 'kind', 'unit', 'rounded'));
const imported = { datasetId, rows, isZoneUnknown: flag.optional(), report: flat(object({ columns: importedColumns, ...reading })) };
const withdrawnOffers = list({ offerId, obstacle: errorView.nullable() });
const updated = object(
  { ...imported, datasetId: datasetId.nullable(), version: int.nullable(), changes: changesShape, withdrawnOffers },
  '`datasetId` and `version` are those of the new version, and null with `--dry-run`. `readings` counts cells, and `overlapping` those of the added ones that are within the earlier period. `withdrawnOffers` lists the open offers of readings that the new version corrects. One with an `obstacle` can still be bought.',
);
const inspectedColumns = list({ name, unit: textOrNull, kind: text, missing: int, min: textOrNull, max: textOrNull, sum: textOrNull });
const inspectedTime = object({ columns: texts, first: time.nullable(), last: time.nullable(), duplicates: int, order: text }).nullable();
const dataset = pick(
  datasetView,
  'datasetId',
  'name',
  'state',
  'publishing',
  'owner',
  'rows',
  'hasOriginal',
  'datasetRoot',
  'offers',
  'sealed',
  'readableByOperator',
  'isZoneUnknown',
);
const original = { name, bytes: int, sha256: text };
const deletionProgress = {
  askedAtMs: field(int, { name: 'deletedAt', conversion: 'timeInWholeSeconds' }),
  nodes: list({ ...nodeDeletionView.shape, error: flat(object({ what: named('reason', localizedText) }).nullable()) }),
};
const deletion = { ...pick(deletionView, 'datasetId', 'state', 'name'), ...deletionProgress };
const kept = { keptParts: list({ datasetId, name }), keptOffers: list({ offerId, datasetId, buyer: textOrNull }), keptVersions };
const keptNote =
  '`keptParts` lists the parts that you made, which stay. `keptOffers` lists their offers that can still be bought. `keptVersions` appears if the dataset has other versions.';
const watchedFolder = renamed(watchedFolderView.shape.folder.unwrap(), {
  path: 'folder',
  quietSeconds: 'waitSeconds',
  uploads: 'uploads',
  error: 'obstacle',
});
const watchedFile = pick(watchedFolderView.shape.files.element, 'name', 'state', 'datasetId', 'repeats');
const watched = object(
  { folder: flat(object(watchedFolder).nullable()), files: list({ ...watchedFile, error: named('obstacle', errorView.nullable()) }) },
  '`folder` is null if none is watched. `uploads` is null while a folder of an earlier release waits for your decision.',
);

const trade = { offerId, state: textOrNull, requestId: requestId.nullable(), datasetId: datasetId.nullable() };
const offer = { ...trade, owner: textOrNull, buyer: textOrNull, dueAt: field(seconds, { conversion: 'unixTimeOrNull' }) };
const namedOffer = { ...offer, ...optional({ ownerName, buyerName }) };
const offerStates = 'The state is `none`, `open`, `sold`, `paid`, `at-fault`, `no-verdict` or `unsold`.';
const endedOffer = object({ ...optional(offer), block }, 'The offer ended in `block`.');
const purchaseLabel = object({ offerId, title: textOrNull, tags: texts });
const purchase = { ...trade, outcome: textOrNull, reason: localizedText.nullable() };
const purchaseStates = 'The state is `found`, `fetched`, `bought`, `opened`, `received`, `refused` or `ended`.';
const notes = { doubts: texts.nullable(), rounding: messages.nullable() };
const purchaseStep = object(
  { ...purchase, ownerName: ownerName.optional(), ...optional(notes), warnings: texts.optional() },
  `${purchaseStates} An open offer has \`doubts\` and \`rounding\`. After delivery, \`warnings\` says how the data differs from the offer.`,
);
const trial = list({
  asks: text,
  column: int.nullable(),
  fits: flag,
  doubt: textOrNull,
  conditions: z.array(z.unknown()),
  tests: z.array(z.unknown()),
});
const passingPart = object({ rows: int, from: textOrNull, to: textOrNull }).nullable();
const preview = object(omit(previewView, 'shown'));
const together = previewOperations['offer.planPreview'].response.shape.together.unwrap().extend({ preview }).nullable();
const stated = { ...pick(statedView, 'columns', 'extent', 'terms'), preview: statedView.shape.preview.unwrap().nullable(), ...notes };
const requestTerms = {
  ...pick(termsView, 'price', 'deadline'),
  exclusiveUntil: field(seconds, { conversion: 'unixTimeOrNull' }),
  checkOnDelivery: field(flag.optional(), { fallback: false }),
};
const request = { requestId, publisher: named('buyer', text), buyerName, terms: flat(object(requestTerms)), words };
const match = {
  ...pick(matchView, 'datasetId', 'verdict', 'ready', 'onlyAsPart'),
  datasetName: named('name', name),
  columns: field(matchView.shape.columns, { conversion: 'countedFromOne' }),
};
const exported = { file, bytes: int, description: textOrNull, origin: file, notes: messages };
const purchases = list({ purchase: int, offerId, owner, ownerName, seller: text, rows, terms });
const paidTrade = { offerId, requestId, datasetId, owner, ownerName, consumer: named('buyer', text), buyerName, price: wei };
const payments = list(
  {
    ...optional({ period: text, count: named('trades', int), wei: named('sum', wei) }),
    ...optional({ ...paidTrade, atSeconds: named('paidAt', seconds) }),
  },
  "Without a period, the entries are months and years in this machine's time zone, with the first three fields. With a period, they are paid trades with the other fields, oldest first.",
);

const priced = object({ ...pricedView.shape, price: weiAndCoins, feed: unchanged(cadenceView.nullable()) });
const entry = { ...catalogueEntryView.shape, datasetId: datasetId.nullable(), owner, ownerName, ...optional({ priced: flat(priced) }) };
const ownEntry = {
  ...entry,
  owner: owner.optional(),
  ownerName: ownerName.optional(),
  ...optional({ buyers: list({ ...listingBuyerView.shape, earned: weiAndCoins, buyerName }), earned: weiAndCoins }),
  ...pick(ownListingView, 'suspended'),
};
const withPrice = 'The fields from `listingId` on exist only with a price. `price` is in [wei](../manual/command-line.md#amounts).';
const withEarnings = `${withPrice} \`earned\` is in wei too.`;
const shownEntry = object(
  { listed: flag, ...ownEntry, trackRecord: unchanged(trackRecordView.nullish()) },
  `If \`listed\` is false, the listing has ended, or the fields show the entry that the dataset would get. ${withEarnings} \`trackRecord\` is null for a dataset, and while the chain does not answer.`,
);
const order = { ...orderView.shape, ownerName };
const source = {
  ...sourceView.shape,
  ...renamed(sourceView, { address: 'url', hasTls: 'tls', series: 'seriesCount' }),
  ...renamed(sourceView, { firstMs: 'firstAt', lastMs: 'lastAt', lastArrivalMs: 'lastArrivalAt' }),
  problems: list({ ...problemView.shape, lastMs: named('lastAt', int), command: textOrNull }),
};
const withToken = object({ ...source, token: textOrNull }, '`token` is shown only this once. Only a listener has one.');
const feed = {
  ...omit(feedView, 'everyReading', 'recent', 'isKeptGoing', 'needsConsent', 'hidesColumns', 'readableByOperator'),
  cadence: flat(cadenceView.extend({ firstMs: named('from', int) })),
  subscribers: list({ ...listingBuyerView.shape, isActive: named('active', flag), buyerName }),
  checkOnDelivery: flag,
};
const columnCoverage = field(z.array(columnCoverageView).nullish(), { fallback: null });
const periods = list({ ...feedPeriodView.shape, columns: columnCoverage });
const withLink = 'The `link` of an unlisted feed is **secret**.';
const summary = {
  ...pick(subscriptionView, 'subscriptionId', 'listingId', 'version', 'title', 'owner', 'state', 'price', 'budget', 'spent', 'paid'),
  ...pick(subscriptionView, 'fromMs', 'untilMs', 'into', 'fleet', 'compact', 'keepDays', 'bucket', 'notInTable', 'months', 'promise'),
  ...pick(
    subscriptionView,
    'recordWithinSeconds',
    'everyReading',
    'testedConditions',
    'newVersion',
    'warnings',
    'obstacle',
    'health',
    'machineState',
    'readers',
  ),
  cadence: flat(object(pick(cadenceView, 'every', 'takes', 'hours'))),
  ownerName,
};
const withTable = '`notInTable` counts the paid periods that the table lacks.';
const subscription = object(
  { ...summary, periods: list({ ...deliveryView.shape, columns: columnCoverage }) },
  `${withTable} \`periods\` has the latest 10,000 that have ended, oldest first. \`inTable\` is null unless a paid period has been compared with the table. Coverage, gaps and rounding are given for the latest 50 paid periods, and \`columns\` only by \`show\`.`,
);
const exportedPeriods = object({ file, periods: int, rows: int, warnings: messages });

const sharedData = pick(shareView, 'kind', 'title', 'price', 'periodSeconds', 'fromMs', 'untilMs', 'sealed', 'readers');
const shared = {
  ...pick(shareView, 'shareId', 'delivered', 'delivery', 'machineState', 'obstacle', 'isVouched'),
  side: z.enum(['owner', 'partner']),
  ...sharedData,
};
const confirmedName = (printedName: string) => flat(object({ name: named(printedName, text) }).nullable());
const ownerSide = {
  ...pick(shareView, 'listingId', 'datasetId', 'with', 'openOffers', 'stretches', 'backupAtMs'),
  datasetName: text.optional(),
  partner: flat(object({ address: named('partner', text), name: confirmedName('partnerName') }).nullable()),
  attempts: list({ address: text, name: confirmedName('name'), atMs: named('time', int), canBeConfirmed: flag }),
};
const partnerSide = {
  ...pick(invitationView, 'code', 'isConfirmed', 'offerId', 'subscriptionId', 'into', 'terms'),
  owner: flat(object({ address: named('owner', owner), name: confirmedName('ownerName') })),
};
const share = { ...shared, state: shareView.shape.state, ...ownerSide };
const savedShare = { ...share, path: named('file', file), networkCode: text, mail: texts, sender: textOrNull, admissionId: textOrNull };
const invitation = { ...shared, state: invitationView.shape.state, ...partnerSide };

const delegate = {
  ...pick(delegateView, 'number', 'name', 'address', 'state', 'payout', 'sales', 'purchases', 'expires'),
  ...pick(delegateView, 'balance', 'workingBalance', 'toppedUp', 'topUpsLeft', 'earned', 'spent'),
  lastTradeSeconds: named('lastTrade', seconds.nullable()),
  obstacle: error.omit({ consequence: true }).nullable(),
};

const protection = object(
  {
    offerId,
    conditions: textOrNull,
    ...renamed(protectionView, { isOffline: 'offline' }),
    ...pick(protectionView, 'isKeyTrade', 'isOnlySigned', 'testAssurance', 'parties', 'limits'),
    steps: list({
      ...omit(protectionStep, 'block'),
      block: object({ number: int, atSeconds: named('time', seconds) }).nullable(),
      certificate: blockProofView.nullable(),
    }),
    results: z.array(checkResult).optional(),
  },
  'With `--check`, the exit status is 1 unless all `results` have passed. A `certificate` counts its groups from 0.',
);

const systemService = {
  name: text,
  home: text,
  ...optional({ state: z.enum(['not-installed', 'stopped', 'starting', 'running', 'failed']), startsAtBoot: flag, log: textOrNull }),
  ...optional({
    account: text,
    kind: z.enum(['member', 'delegate', 'node']).nullable(),
    release: textOrNull,
    processId: int.nullable(),
    webProxy: textOrNull,
    failure: object({ code: text, what: text, remedy: text }).nullable(),
    expires,
  }),
};
const serviceSteps = z.array(z.union([object({ command: texts }), object({ file, text })])).optional();

const declarations = {
  demo: object(
    { holds: flag, checks: texts.optional(), kept: object({ folder: text, passphrase: text }).nullish(), trial: trial.optional() },
    '`passphrase` is **secret**. `trial` appears if the data does not meet the request.',
  ),
  completion: object({ shell: text, script: text }),

  'network certificates renew': object(
    { code: text, isResumed: named('resumed', flag), unswitched: named('needRestart', texts), behind: texts },
    '`needRestart` lists the services that still present an old certificate, and `behind` those that lack the new network file.',
  ),
  'network create': object({ name, home: text, file }),
  'node up': object(
    { name, address: text },
    'Without `--no-start`, it prints [its log](../operate/monitor.md#logs), and these fields are the data of the event `node-ready`.',
  ),
  'node invite': object(
    { networkCode: textOrNull, invitations: list({ ...issuedInvitation, path: named('file', file), isNew: flag }) },
    '`isNew` is false for a file that existed. The first `networkCode` is null if the files have different codes.',
  ),
  'node invitations': list(issuedInvitation, 'The names in `usedBy` and `refused` are those that the applicants have typed.'),
  'node withdraw': object({ invitations: list(issuedInvitation) }),
  'node role': service,
  'network start': service,
  'network upgrade': object(
    { upgraded: flag, ...optional({ market: textOrNull, threshold: int, proxies: z.array(z.unknown()), behind: texts, retired: texts }) },
    'The fields after `upgraded` appear if you change the storage nodes. `retired` lists the nodes that only earlier markets need.',
  ),
  'network fund': object({ to: text, coins }),
  'network validators list': list({ ...operator.epochView.shape.validators.element.shape, ...epoch.shape }),
  'network validators add': epoch,
  'network validators remove': epoch,
  'network validators replace': epoch,
  'network chain-nodes': object(
    { nodes: texts, agreement: int.optional(), confirmations: confirmationsSchema.optional(), ...distributed },
    '`agreement` and `confirmations` appear on an external chain. `changed` and `behind` appear with an option that changes something. `behind` lists the services that lack the new network file.',
  ),
  'network checkpoint': object(
    { ...pick(operator.checkpointView, 'state', 'checkpoint', 'mayPublish', 'steps'), ...distributed },
    '`isDone` is null if the program cannot check the step. `changed` and `behind` appear with `--publish`, as for `network chain-nodes`.',
  ),
  'network quality-key': object(
    { ...operator.qualityKeyView.shape, ...distributed },
    '`changed` and `behind` appear with `--add`, as for `network chain-nodes`.',
  ),
  'network anchor': list(
    { home: text, ...verification, ...pick(verificationView, 'anchor', 'conflict') },
    '`anchor` is the newest verified block. `conflict` has the blocks of a fork with their votes; save it before `--reset`.',
  ),
  'network use': object(usedFileView.shape, '`addresses` are the hosts and ports of the chain.'),
  'network resume-proofs': object({ wasStopped: flag }),
  'network allow': object({ addresses: z.array(z.string()) }),
  'network reconcile': object(
    {
      ...pick(reconciliationView, 'state', 'olderFile', 'lost', 'lostOffers', 'foundAtMs'),
      unpaid: list({ ...unpaidView.shape, price: unchanged(wei.nullable()) }),
      problem: textOrNull,
    },
    '`unpaid` is the data that has arrived, and whose payment the network has lost. Its `price` is in wei.',
  ),
  'network settlement': list({ ...month, ...settled }),
  'network blocks': list({ ...operator.blockView.shape, atSeconds: named('at', seconds), activities: blockActivities }),
  'network letterhead': object({ issuer: text, closing: text, recipients: list({ applicationId: text, address: text }) }),
  'network rate': object(
    { currency: textOrNull, rates: list({ from: text, value: text }), ...distributed },
    '`changed` and `behind` appear with `--set` or `--remove`, as for `network chain-nodes`.',
  ),
  'network misbehaviour': list({ ...omit(operator.misbehaviourView, 'transactionHash'), blockNumber, recordedAt: seconds }),
  'network show': z.looseObject({ signer: text, signerCode: text }).describe('The other fields are the content of the network file.'),
  verify: object({
    block,
    ...header,
    final: flag,
    time: seconds,
    transactions: int,
    signers: list({ group: field(int, { conversion: 'countedFromOne' }), keys: texts }),
  }),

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
  'webhook values': webhook,
  'webhook remove': webhook,
  'network health': object(networkHealthView.shape, '`trading` is `possible`, `stopped` or `unknown`.'),
  'node status': object(
    nodeStatusView.shape,
    'An unknown figure is null. `authorityError` says why your own authority does not answer. `disk.daysUntilFull` is also null if the use of the disk does not grow.',
  ),
  'authorities split': object({ ...changedAuthorities, backups: list({ path: named('file', file), savedAtMs: int }) }),
  'authorities approve': object(proposal).or(list(proposal)).describe('Prints the list if you give no id. `words` describes the proposal.'),

  'node stop-waiting': object({ validators: int }, '`validators` counts the validators that have received the decision.'),
  'node found': object(
    { id: textOrNull, code: textOrNull, words: textOrNull, founded: flag, file: textOrNull },
    '`file` is null until the network is founded. `id`, `code` and `words` are null if it was founded before.',
  ),
  'node add': plan,
  'node remove': plan,
  'node move': plan,
  'node close-old-ports': object({ port: int }),
  'node close-chain': object({ changed: flag }),
  'node auditor add': object({ ...auditorSchema.shape, path: named('file', file), node: z.string() }),
  'node auditor list': list(auditorSchema.shape),
  'node auditor remove': object(pick(auditorSchema, 'auditorId', 'name')),

  'node ceremony': plan,
  'ceremony begin': object(ceremony),
  'ceremony contribute': object({ contributor: contributors.element, isRehearsal: ceremony.isRehearsal, qualityCode: text.optional() }),
  'ceremony check': object(
    {
      keys: object({ kind: text, contributors: contributors.optional() }),
      qualityContributors: contributors.optional(),
      open: object({ host: text, ...ceremony }).nullable(),
      mine: texts,
      dropped: flag,
    },
    "`mine` lists the codes of your contributions. `dropped` is true if one of them is missing from the open ceremony or the network's keys. `qualityContributors` made the key for quality tests; it is empty for a development key, and absent if tests are checked on delivery.",
  ),
  'ceremony finish': operatorOperations['ownNetwork.finishCeremony'].response,
  'ceremony cancel': object({ cancelled: flag }),

  validator: service,
  'validator init': object({ ...operator.listedValidatorView.shape, file }),
  pkg: service,
  'member list': list(omit(operator.applicationView, 'submittedAtMs', 'address')),
  'member approve': object(
    { ...approved, applications: list(approved).optional() },
    '`coins` and `needsRepeat` appear with `--coins`. With several ids, `applications` has these fields for each.',
  ),
  'member refuse': decision,
  'member revoke': decision,
  'member revoke-pseudonym': object({ address: text }),
  'member usage': list(operator.memberUsageView.shape),
  'member free-storage': object(operator.freedStorageView.shape),
  'member name': object(operator.decidedNameView.shape),
  'member limit': object(pseudonymLimitView.shape),
  'member role': object(operator.decidedRoleView.shape),
  'storage-node': service,
  'storage-node init': object({ url: text, signingKey: text, networkSigner: text, file }),
  'storage-node quota': object({ totalBytes: int, perPseudonymBytes: int }),
  'storage-node storage show': object(storage, 'A disk has `folder`, and a bucket has the fields after it.'),
  'storage-node storage s3': moved,
  'storage-node storage disk': moved,
  judge: object({ offerId, asRecorded: flag.nullable(), ...operator.judgementView.shape, decided: flag }),

  'passphrase change': object({ home: text, homes: int }, '`homes` counts the homes that have the new passphrase.'),
  'clock show': object({ time, jumpedDays: int }),
  'clock confirm': object({ time, jumpedDays: int }),
  diagnostics: object(
    { file, failures: list({ part: text, code: text, what: text }) },
    '`failures` lists the parts that the file lacks. The exit status is 0 if the file was written.',
  ),
  'backup save': object(backup),
  'backup check': object(backup),
  'backup schedule set': object({ scheduled: flag, ...schedule }),
  'backup schedule show': object({ scheduled: flag, ...optional(schedule) }, 'Without a schedule, only `scheduled` is printed.'),
  'backup schedule stop': object({ scheduled: flag }),
  'backup restore': object({ ...backup, home: text }),

  init: object({ home: text, phrase: text }, '`phrase` is **secret**.'),
  join: object(
    { home: text, ...application, phrase: textOrNull, connectionTest, ...optional(enrolled) },
    `\`phrase\` is **secret**. It is null if you entered it, or if the home is from \`init\`. An invitation that admits adds the fields of \`identity enrol\`. ${withApprovers}`,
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
      pseudonyms: list({ ...pseudonym, ...optional(account), error: error.optional() }),
      names: list(naming),
    },
    `\`expires\` is the earliest date of all pseudonyms. ${withApprovers}`,
  ),
  'identity enrol': object(enrolled, 'If the command fails for lack of coins, `needCoins` lists the addresses that need some.'),
  'identity renew': object({ pseudonyms: list({ ...pseudonym, ...enrolment, isRenewed: named('renewed', flag) }) }),
  'identity name': object({ ...naming, ...pick(namingView, 'needed', 'companies', 'becomesPublic') }),
  'identity withdraw': object({ to: text, wei: named('coins', wei), blockNumber }),
  'identity restore': object({ restored, missing: list({ kind: text, id: text, what: text, why: text }), pending: int }),
  statement: list(
    {
      wei: named('coins', owedWei),
      ...pick(statementEntry, 'money'),
      currency: month.currency,
      ...optional({ month: month.month, isOver: flag, trades: int }),
      ...optional({ ...omit(statementEntry, 'wei', 'money'), atSeconds: named('endedAt', seconds), otherName: textOrNull }),
    },
    'Without a month, each entry is a month. With a month, each entry is a trade. `money` is null if there is no rate.',
  ),
  fees: object({ limit: coins, chargesFees: flag }),
  activity: object({ ...namedOffer, events: list(event) }),
  'history list': list(
    {
      ...timedEvent,
      ...pick(activityView, 'step', 'offerId', 'requestId', 'datasetId', 'periodFromMs', 'isKeyTrade'),
      machine: textOrNull,
      title: textOrNull,
      other: flat(object({ address: named('other', text) }).nullable()),
      moved: object({ how: text, wei: named('coins', wei) }).nullable(),
    },
    "`step` is a name such as `Ended.paid`, and `other` is the other party's address. If the chain does not answer, the command lists what it read last, with a warning.",
  ),
  'history export': object({ file }),
  'people list': list(personView.shape, 'The command warns if its data is old.'),
  'people name': object(pick(personView, 'address', 'name')),
  'queue list': list(pick(queueEntryView, 'id', 'kind', 'subject', 'title', 'state', 'cancellable', 'sinceMs')),
  'queue cancel': object(pick(queueEntryView, 'id', 'kind', 'subject')),
  outbox: list({ ...pick(outboxView, 'name', 'state', 'kind'), since: field(int, { conversion: 'time' }) }),
  status: object(
    {
      ...pick(networkStatusView, 'name', 'chainId', 'makesBlocks', 'clockAheadSeconds', 'pkg', 'proxies', 'threshold', 'connection'),
      hasKnownCircuits: flag,
      addressesToAllow: z.array(z.string()),
      connectionTest,
      chain: freshnessView.shape.state.exclude(['unknown']),
      checkedAtMs: int.nullable(),
      blockNumber,
      verification: flat(object(verification)),
      reconciliation: reconciliationView.shape.state,
      trust: flat(object(pick(trustView, 'authorities', 'needed'))),
      warnings: list({ company: text, warning: localizedText, atMs: named('time', int) }),
      alarms: z.array(alarmView),
      suspendedListings: list({ listingId, ...pick(ownListingView, 'datasetId', 'title', 'suspended') }),
      // Both lists are always empty. They stay because scripts read them.
      updatesNeeded: z.strictObject({ storageNodes: z.array(z.int()), judges: z.array(z.string()) }),
      health: list({
        about: flat(object(pick(healthEntryView.shape.about, 'kind', 'id'))),
        name: text,
        health: flat(healthView),
        ...pick(healthEntryView, 'machineState'),
      }),
    },
    'The exit status is 0 even if services are down. `connection` says [what answers](../spec/health.md#the-connection), and `verification` how answers are checked. A home keeps warnings only while `run` runs.',
  ),
  'service install': object({ ...systemService, steps: serviceSteps }, 'With `--dry-run`, it has only `name`, `home` and `steps`.'),
  'service status': object(systemService, '`expires` is set for a delegate that is running and reaches the network.'),
  'service uninstall': object({ name: text, home: text, wasInstalled: flag, steps: serviceSteps }, '`steps` appears with `--dry-run`.'),
  'service run': service,
  run: log('Runs until it is stopped, and prints [its log](../manual/command-line.md#the-log).'),

  'dataset inspect': object(
    { rows, columns: inspectedColumns, time: inspectedTime, series: z.unknown(), ...reading, preset: textOrNull.optional() },
    '`kind` is `time`, `number`, `category` (few different texts) or `text`. `min`, `max` and `sum` are exact decimals in the unit of the file. `first` and `last` have a zone only if the file or `--zone` gives one. `duplicates` counts rows that repeat an earlier time. `series` lists the sensors of a table with one row per sensor and time. `preset` appears with `--home`.',
  ),
  'dataset import': object(
    { ...imported, similar: list(pick(similarDataset, 'datasetId', 'name', 'reason')).optional() },
    'With `isZoneUnknown`, the times are stored as written, and the commands that send the dataset need `--zone`. `similar` lists other datasets that have the same file, the same name or the same columns.',
  ),
  'dataset add': updated,
  'dataset correct': updated,
  'dataset replace': updated,
  'dataset cut': object(
    { ...imported, name, partOf: datasetId, isNew: flag },
    '`partOf` is the id of the source. `isNew` is false if the same cut was made before.',
  ),
  'dataset publish': object({ ...pick(datasetView, 'datasetId', 'state', 'datasetRoot'), recordedInBlock: blockNumber }),
  'dataset pause': object(pick(datasetView, 'datasetId', 'state')),
  'dataset copy': object({ datasetId, name, rows, columns: list(column) }),
  'dataset discard': object({ datasetId, removed: flag, ...kept }, keptNote),
  'dataset delete': object(
    { ...deletion, parts: list(deletion), ...kept },
    `The state is \`deleting\` while a storage node must be asked again. Both states exit with 0. ${keptNote}`,
  ),
  'dataset rename': object({ datasetId, name }),
  'dataset tag': object(pick(datasetView, 'datasetId', 'tags')),
  'dataset untag': object(pick(datasetView, 'datasetId', 'tags')),
  'dataset archive': object({ datasetId, archived: flag }),
  'dataset unarchive': object({ datasetId, archived: flag }),
  'dataset confirm-units': object({ datasetId, confirmed: flag }),
  'dataset confirm-gaps': object({ datasetId, confirmed: flag }),
  'dataset save': object({ file, ...original }),
  'dataset list': list(
    {
      datasetId,
      state: text,
      overallState: text.optional(),
      name,
      ...optional(deletionProgress),
      partOf: datasetId.optional(),
      ...optional({ version: int, firstVersion: datasetId }),
      isOldImport: flag.optional(),
      tags: datasetView.shape.tags.optional(),
      archived: flag.optional(),
      sealed: flag.optional(),
      readableByOperator: flag.optional(),
      isZoneUnknown: flag.optional(),
    },
    'A part is listed after the dataset from which it was cut, whose id is `partOf`. A dataset with [several versions](../manual/import.md#add-or-correct-readings) has one entry for each, with its number and the id of the first. `overallState` is as in `dataset show`. `sealed` marks a part that was made for one free share. `readableByOperator` marks [readings that were uploaded without a seal](../manual/sell.md#who-can-read-your-data). `isOldImport` marks a dataset that [an old version may have misread](../spec/older-versions.md#old-imports). Unfinished deletions follow, as `dataset delete` prints them.',
  ),
  'dataset show': object(
    {
      ...dataset,
      createdAtMs: field(int, { name: 'importedAt', conversion: 'timeInWholeSeconds' }),
      file: object(original),
      columns: list(column),
      partOf: datasetId.optional(),
      ...pick(datasetView, 'overallState', 'overallOffers', 'offerParts', 'tags', 'versions', 'uploadedBeyond'),
      ...renamed(datasetView, { recordedInBlock: 'block' }),
      warnings: texts,
      removedReadings: texts,
      ...optional({ recipients: list(holderView.shape), onOffer: list(holderView.shape), unsold: list(holderView.shape) }),
      disclosed: list(disclosureView.shape).optional(),
      obstacle: errorView.nullable(),
    },
    '`offers` is the number of offers. `offerParts` lists the parts that Vouchsafe has cut for offers, listings and shares. `overallState` and `overallOffers` count those parts too. `warnings` and `removedReadings` both hold the notice about [an old import](../spec/older-versions.md#old-imports). `obstacle` is an error or null. `recipients` lists who has the data, and `onOffer` the open offers, listings and shares. `disclosed` lists what members or the operator can read without an offer. All cover all versions and parts.',
  ),
  'dataset quality': object(
    { hasFindings: flag, ...qualityReportShape.shape, limits: texts },
    'Findings do not change the exit status. A shared hole is listed in each of its columns. `parts` have no findings. Their `columns` are positions, which count from 0. Rows count from 1.',
  ),
  'dataset history': list(
    { ...timedEvent, ...pick(activityView, 'offerId', 'fields') },
    '`fields` holds the event as the contract recorded it, with amounts in [wei](../manual/command-line.md#amounts).',
  ),
  'dataset watch start': watched,
  'dataset watch show': watched,
  'dataset watch stop': watched,
  'dataset preset list': list(pick(presetView, 'name', 'header', 'units', 'columns')),
  'dataset preset save': object({ name, file: text }),
  'dataset preset load': object({ name }),
  'dataset preset remove': object({ name, removed: flag }),

  'offer check': object(
    { holds: flag, trial, provingSeconds: int.nullable(), passingPart, obstacles: z.array(error), ...optional({ preview, together }) },
    '`--preview` adds `preview`, as in `offer preview`, and `together`, which is null without earlier previews of these readings. Each entry of `conditions` has `holds` and `found`, and `inColumnUnit` (`unit`, `bound`, `found`) if the column has another unit. A column with a doubt has `fits: false`, and `found` is null if its unit gives another number. Each entry of `tests` is a quality test with `holds`, `found` and up to 100 `faults` (`firstRow`, `lastRow`, `from`, `to`, `least`, `greatest`), in the requested unit. `provingSeconds` is null unless the data meets the request. If a test fails, `passingPart` can have a period for `dataset cut` that meets it. `obstacles` lists the other reasons why `offer make` would fail now, such as a closed request. They do not change the exit status.',
  ),
  'offer make': object(
    { holds: flag, trial, ...optional({ deposit: coins, ...namedOffer }) },
    `The fields after \`trial\` appear if the data meets the request. \`datasetId\` is the part that was cut for the offer, unless the dataset itself serves. ${offerStates}`,
  ),
  'offer preview': object(
    // `outdated` is always empty. It stays because scripts read it.
    { offerId, preview: flat(preview), isChecked: named('checked', flag), judges: object({ outdated: texts, silent: texts }) },
    'A run has `time`, `count`, `least`, `mean` and `greatest`. `sample` is a list of rows. Values are decimal strings in the unit of their column, or null.',
  ),
  'offer continue': object(namedOffer),
  'offer list': list(namedOffer, offerStates),
  'offer earnings': payments,
  'offer revoke': object({ ...optional({ ...offer, revoked: flag }), block }),
  'offer claim': endedOffer,
  'offer expire': endedOffer,

  'request publish': object({ requestId, state: text, block, checkOnDelivery: flag, tests: testCheck, ...proofPlan }),
  'request continue': object({ requestId, state: text, block }),
  'request list': list(
    { requestId, state: text, requirement, marketClosed: flag.optional() },
    '`marketClosed` appears if the request was published before the PKG was split.',
  ),
  'request browse': list({ ...request, match: object(match).optional() }, '`--can-meet` adds `match`, the best dataset.'),
  'request export': object({
    ...exported,
    rows,
    purchases,
    leftOut: list({ offerId, reason: z.enum(leftOutReasons), text: localizedText }),
  }),
  'request offers': list(
    {
      ...offer,
      ...optional({ ownerName, buyerName, ...stated, sales: object({ paid: int, atFault: int }).nullable(), checkOnDelivery: flag }),
      ...pick(statedView, 'tests'),
      price: wei,
    },
    "If `columns` is null, the program could not verify the offer's description. Do not buy such an offer. `tests` appears if the request has quality tests. An offer that is `not-promised` or `not-proved` cannot be bought.",
  ),
  'request show': object({ ...request, ...pick(requirementView, 'state', 'mine', 'offers'), marketClosed: flag.optional(), deposit: wei }),
  'request close': object({ requestId, closed: flag }),
  'request discard': object({ requestId, discarded: flag }),
  'request check': object(
    {
      possible: flag,
      problem: localizedText.nullable(),
      requirement,
      tests: testCheck,
      checkOnDelivery: flag.optional(),
      ...proofPlan,
      samples: list({ file, holds: flag, trial }).optional(),
    },
    '`--sample` adds `samples`. The exit status is 1 if no data can meet the conditions, or if a sample does not.',
  ),
  'request prices': object({ sales: int, low: textOrNull, median: textOrNull, high: textOrNull }, 'The prices are null if `sales` is 0.'),
  'request past': list({ ...pick(pastRequestView, 'requestId', 'price', 'paid'), words }, 'The newest request comes first.'),
  'request matches': list(
    match,
    'The best match comes first. The verdict `meets` means that the dataset can be offered. If `onlyAsPart` is set, `offer make --whole` would fail.',
  ),
  'request wanted': list({ datasetId, requests: int }, '`requests` counts the open requests that the dataset can be offered for.'),

  'purchase fetch': purchaseStep,
  'purchase accept': purchaseStep,
  'purchase receive': purchaseStep,
  'purchase confirm': purchaseStep,
  'purchase save': object(
    { file, ...original, origin: file.optional(), isUnchecked: flag.optional() },
    "`isUnchecked` is true if the file is the owner's original, which can differ from the checked table.",
  ),
  'purchase export': object(exported),
  'purchase list': list(purchase, purchaseStates),
  'purchase received': list(
    {
      offerId,
      requestId,
      datasetId,
      ...renamed(receivedView, { fileName: 'name', fileBytes: 'bytes' }),
      sha256: text,
      rows,
      columns: list({ name: column.name, unit: text }),
      title: textOrNull,
      tags: texts,
    },
    'The hours that invited machines have sent come first, and then the other data. Within each group, the newest comes first. `title` is your own name for the data.',
  ),
  'purchase rename': purchaseLabel,
  'purchase tag': purchaseLabel,
  'purchase untag': purchaseLabel,
  'purchase delete': object({ offerId, deleted: flag }),
  'purchase check': object(
    {
      holds: flag,
      ...optional({ isOnlySigned: flag }),
      checks: list({ what: text, ...renamed(checksView.shape.checks.element, { local: 'found', chain: 'recorded' }), holds: flag }),
    },
    'The exit status is 1 if the data differs from its record.',
  ),
  'evidence save': object({ offerId, file: textOrNull, bytes: int, reveals: messages }, 'With `--dry-run`, `file` is null.'),
  'evidence verify': object(
    { ...evidenceView.shape, savedData: textOrNull },
    'The exit status is 1 if a check fails, and 2 if the rest must be looked up on an external chain.',
  ),
  'evidence compare': object(
    evidenceComparison.shape,
    '`exclusiveUntil` is null unless the trade was exclusive. The exit status is that of `evidence verify`, also if the tables are equal.',
  ),
  'offer protection': protection,
  'purchase protection': protection,
  'purchase origin': object({
    offerId,
    owner,
    ownerName,
    words,
    price: wei,
    ...pick(statedView, 'extent', 'terms'),
    ...notes,
    warnings: texts,
    ...optional({ isOnlySigned: flag }),
  }),
  'purchase spending': payments,
  'purchase refund': object({ ...optional(purchase), block }),

  'catalogue list': list(entry, `${withPrice} A feed's \`datasetId\` is null.`),
  'listing add': object(ownEntry, withEarnings),
  'listing remove': object({ datasetId: datasetId.nullable(), removed: flag, listingId: listingId.optional() }),
  'catalogue show': shownEntry,
  'listing show': shownEntry,
  'listing approve': object({ listingId, buyer: text, approved: flag }),
  'listing deposits': object(
    { limit: weiAndCoins, locked: weiAndCoins },
    '`limit` and `locked` are in [wei](../manual/command-line.md#amounts).',
  ),
  'catalogue sales': object({ owner, ...pastTradesView.shape }),
  'catalogue buy': object(
    { ...purchase, offerId: offerId.nullable(), listingId, price: wei, order: order.state, ownerName },
    'The first six fields are those of `purchase confirm`. Until an offer is bought, `state` is `waiting` and `offerId` is null. `order` is the state in `catalogue orders`.',
  ),
  'catalogue orders': list(order),
  'catalogue cancel': object(order),
  'terms set': object({ terms }, '`terms` is the hash of the terms.'),
  'terms show': object({ terms, text: textOrNull }),

  'source add': withToken,
  'source browse': list(
    { ...pick(machines.machineItemView, 'id', 'value', 'atMs', 'note', 'name', 'hasChildren', 'series', 'timeFields'), parent: textOrNull },
    'An item with a `series` can be given to `--pick`. A failed connection has a code that begins with `MACHINE_`.',
  ),
  'source watch': log('Prints a line for each new value, with `time`, `event` and `data` (`id`, `value`, `at`, `note`).'),
  'source change': object(source, '`--pick` replaces the earlier choice. `machine` is null for a listener or a folder.'),
  'source certificate': object({ ...machines.certificateView.shape, pem: text, path: named('file', textOrNull) }),
  'source list': list(source),
  'source show': object({ ...source, seriesList: named('series', list({ ...sourceSeriesView.shape, lastMs: named('lastAt', int) })) }),
  'source rule': object({
    rule: machines.rule,
    saved: flag,
    fields: texts,
    messages: list({ ...machines.previewView.shape.messages.element.shape, arrivalMs: named('arrivedAt', int) }),
  }),
  'source answer': object(source),
  'source reset': object(source),
  'source continue': object(source),
  'source token': withToken,
  'source remove': object({ name, removed: flag }),
  'source import': object({ datasetId, rows, columns: list({ ...column, rounded: flag }), name, warnings: messages }),

  'feed add': object(
    {
      ...optional(feed),
      ...pick(feedView, 'conditions', 'testedConditions', 'warnings'),
      ...optional({ ...omit(feedPlanView, 'conditions', 'testedConditions', 'warnings'), periods }),
    },
    `${withLink} With \`--dry-run\`, the command prints only \`conditions\`, \`testedConditions\`, \`warnings\` and the fields from \`periods\` on.`,
  ),
  'feed change': object(feed),
  'feed list': list(feed, withLink),
  'feed show': object(
    { ...feed, periods, ...pick(feedPlanView, 'testTrial') },
    'A period is `outside` if it misses the conditions, and `waiting` if it is for sale. Its `columns` need `--coverage`, and `testTrial` needs `--suggest-tests`.',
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
      periods: z.array(viewerPeriods),
      findings: list({ machine: text.optional(), ...periodFinding.shape }),
      series: list({ machine: text.optional(), title: text, unit: text, ...viewerStatistics.shape }),
      ...optional({ reason: textOrNull, cause: viewerPeriod.shape.cause.unwrap().extend({ from: time, to: time }).nullable() }),
      ...optional({ titles: texts, rows: z.array(texts) }),
      totalRows: int.optional(),
      file: text.optional(),
      warnings: texts,
    },
    '`reason` and `cause` come with `--period`, `titles` and `rows` with `--rows`, `file` with `--out`, and `machine` with a fleet.',
  ),
  'subscription found': list(
    foundSubscriptionView.shape,
    '`next` is the start of the first period after those that you have bought. `problem` says why the listing cannot be read.',
  ),
  'subscription continue': subscription,
  'subscription resume': subscription,
  'subscription stop': subscription,

  'fleet create': object(
    { ...optional(fleetView.shape), ...pick(fleetView, 'name', 'template'), file: file.optional() },
    '`file` comes with `--out`. `--dry-run` gives only `name` and `template`.',
  ),
  'fleet add': object(
    fleetMachineView.shape,
    '`code` comes with an invitation. Tell it to the owner by phone. For a sealed share, `sealedCode` keeps it after the confirmation.',
  ),
  'fleet list': list(fleetSummaryView.shape),
  'fleet show': object(
    fleetView.shape,
    '`deliveredPercent` counts the due periods of the last 30 days that were delivered, and `coverage` repeats it. `lastDelivery` is the end of the latest period, and `lastArrival` is when the latest delivery arrived. `health` and `needsAttention` are about deliveries. `status` says how an invited machine is doing now, and is null unless its customer sends [status messages](../spec/alarms.md#status-messages).',
  ),
  'fleet template': object({ file }),
  'fleet change': fleetView,
  'fleet export': exportedPeriods,
  'fleet remove': fleetView,
  'fleet dissolve': object({ removed: flag }),
  'fleet alarms': list(
    alarmView.shape,
    '`end` is null while an alarm is open. `column`, `limit` and `worst` are null for a loss of contact.',
  ),
  'fleet acknowledge': object({ acknowledged: int }),
  'fleet limits': list(limitView.shape),
  'fleet describe': fleetMachineView,
  'fleet invite': object(
    {
      code: text,
      invitations: list({ ...customerView.shape, path: named('file', file.nullable()), isNew: flag, letterFile: file.nullable() }),
    },
    '`file` is null for a customer whose invitation is withdrawn. `letterFile` is also null without `--letter`.',
  ),
  'fleet customers': list(customerView.shape, 'The state `bound` means accepted, and the field `bound` is the account that has accepted.'),
  'fleet withdraw': object(
    { ...customerView.shape, revoked: text.optional() },
    'With `--revoke`, `revoked` is the id of the revoked membership application.',
  ),
  'fleet readmit': customerView,
  'fleet supply': object(
    {
      ...pick(supplyView, 'fleet', 'maker', 'from', 'invitee', 'template', 'terms'),
      ...optional(omit(supplyView, 'fleet', 'maker', 'from', 'invitee', 'template', 'terms')),
      ...optional({ home: text, phrase: textOrNull, applicationId: text, connectionTest }),
      plan: object({
        ...pick(machinePlanView, 'fromMs', 'readers', 'becomesPublic', 'warnings', 'changes'),
        columns: z.array(matchedColumn),
      }).optional(),
      file: file.optional(),
    },
    '`phrase` comes with a new home, `plan` with `--dry-run`, and `file` with `--delegate`. A dry run without a home has no `state`.',
  ),
  'fleet supplied list': list(supplyView.shape, 'The state `bound` means accepted. `reference` names the fleet in a command.'),
  'fleet supplied sent': list(sentPeriodView.shape),
  'fleet supplied export': exportedPeriods,
  'fleet supplied pause': supplyView,
  'fleet supplied resume': supplyView,
  'fleet supplied end': supplyView,
  'fleet supplied allow-records': supplyView,
  'fleet supplied answer': supplyView,
  'fleet supplied correct': supplyView.extend({ plan: correctionPlanView }),
  'fleet supplied revise': supplyView,
  'fleet supplied status': supplyView,
  'fleet supplied confirm': supplyView,

  'share add': object(
    { ...optional(savedShare), ...sharedData, columns: texts, becomesPublic: messages, needsConsent: localizedText.nullable() },
    '`until` is the first moment that is not shared. `needsConsent` is null unless the share needs `--public-conditions`.',
  ),
  'share accept': object(
    {
      ...optional(invitation),
      shareId: shared.shareId,
      ...optional({ home: text, phrase: textOrNull, applicationId: text, connectionTest }),
      file: file.optional(),
    },
    'A new home has `home`, `phrase`, `connectionTest` and `applicationId`. With `--delegate`, only `shareId` and `file` are set.',
  ),
  'share list': list(
    { ...shared, state: z.enum([...share.state.options, ...invitation.state.options]), ...optional(ownerSide), ...optional(partnerSide) },
    'An entry has the fields of `share confirm` if you send the data, and those of `share accept` if you receive it. `side` says which.',
  ),
  'share confirm': object(share),
  'share save': object(savedShare),
  'share end': object(share),
  'share leave': object({ removed: flag }),

  'delegate create': object({ home: text, ...delegate }),
  'delegate list': list(delegate),
  'delegate deliveries': list({ ...delegateDeliveryView.shape, atSeconds: named('offeredAt', seconds) }),
  'delegate change': object(delegate),
  'delegate renew': list(delegate),
  'delegate end': object(delegate),
};

export type CommandName = keyof typeof declarations;

const byCommand = <Value>(transform: (declared: z.ZodType) => Value) =>
  Object.fromEntries(Object.entries(declarations).map(([name, declared]) => [name, transform(declared)])) as Record<CommandName, Value>;

/** The schema of each command's output. Only `authorities approve` is a union, of an object and a list with the same fields. */
export const jsonFields = byCommand((declared) => {
  const options = declared instanceof z.ZodUnion ? declared.options.map((option) => derive(option as z.ZodType).schema) : null;
  return (options === null ? derive(declared).schema : z.union(options)).describe(declared.description ?? '');
});

/**
 * How to convert each command's result to JSON. A command without a plan prints its fields unchanged.
 * The bundled program contains only this export, precomputed by build.ts.
 */
export const jsonPlans = byCommand(
  (declared) => derive(declared instanceof z.ZodUnion ? (declared.options[0] as z.ZodType) : declared).plan as PlannedField[] | undefined,
);

type Entry<Value> = Value extends (infer Item)[] ? Item : Value;
type ReadonlyInput<Value> = unknown extends Value ? unknown : { readonly [Key in keyof Value]: ReadonlyInput<Value[Key]> };
/** The type that a command passes to `addResult`, or as one entry to `addEntries`. */
export type JsonInput<Name extends CommandName> = ReadonlyInput<Entry<z.infer<(typeof declarations)[Name]>>>;
