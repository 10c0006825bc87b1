/**
 * Defines all IPC channels of the app's windows. The preload script, the router, the services and the renderer all use these definitions.
 * In both directions, a message that does not match its schema is refused.
 * Invariant: only `secretContract` may carry a key, a recovery phrase, a passphrase or a machine's password.
 * Only the secret window may use the channels of `secretContract`. That separate window shows such secrets, and asks the user for them.
 */

import { z } from 'zod';
import { authoritiesMax, networkNameMax, proxiesMax } from '../core/base/limits.ts';
import { readingAnswers } from '../core/dataset/import/answers.ts';
import { datasetView } from '../core/operations/datasets.ts';
import { feedChoice, feedView } from '../core/operations/feeds.ts';
import { listingName } from '../core/operations/listings.ts';
import { connectionRef, machineAccess } from '../core/operations/machines.ts';
import { ceremonyView } from '../core/operations/network.ts';
import { dryRunView, requirementWordsView } from '../core/operations/requests.ts';
import {
  aboutView,
  address,
  applicationIdText,
  done,
  final,
  id32,
  line,
  localId,
  nothing,
  progressView,
  proofEngine,
  roleName,
  said,
  shortName,
  taskView,
  topicName,
  wei,
} from '../core/operations/shapes.ts';
import { monthText, owedWei, settledMonthView, settlementView } from '../core/operations/statements.ts';
import { subscriptionView } from '../core/operations/subscriptions.ts';
import { type OperationName, operations } from '../core/operations/table.ts';
import { seriesView, statisticsView, tablePlace, tableView } from '../core/operations/tables.ts';
import { backupRhythm, daySpans, quotaSettings, scheduleView } from '../core/operations/unattended.ts';
import { currencyCode, moneyText, rateChange, ratesSchema } from '../core/sharing/rates.ts';
import { noteLengthMax } from '../core/sharing/settlement.ts';
import {
  applicationView,
  appView,
  authoritiesView,
  blockDetailView,
  blockProofView,
  blockView,
  fileView,
  inspectionView,
  invitationView,
  joinedValidatorView,
  listedValidatorView,
  logLineView,
  misbehaviourView,
  networkFileView,
  paceView,
  proposalView,
  proxyStorageView,
  serviceView,
  settingsView,
  statementView,
  validatorsView,
} from './views.ts';

/**
 * The process that handles a call. `vault` is the process that holds the keys of the active profile.
 * `delegate` runs that profile's sources, feeds and subscriptions, with keys of its own (main/delegates.ts).
 * `operator` is the process that manages a local network. The request's `networkId` selects that network.
 */
export type Answerer = 'main' | 'vault' | 'delegate' | 'data' | 'operator';

export interface Channel<Request extends z.ZodType = z.ZodType, Response extends z.ZodType = z.ZodType> {
  readonly answeredBy: Answerer;
  readonly request: Request;
  readonly response: Response;
  /**
   * If set, the call appears with its progress in the window's list of tasks. If `cancellable` is true, the user can cancel the call there.
   */
  readonly task?: { readonly cancellable: boolean };
}

const call = <Request extends z.ZodType, Response extends z.ZodType>(
  answeredBy: Answerer,
  request: Request,
  response: Response,
): Channel<Request, Response> => ({ answeredBy, request, response });
const task = <Request extends z.ZodType, Response extends z.ZodType>(
  answeredBy: Answerer,
  request: Request,
  response: Response,
  cancellable = true,
): Channel<Request, Response> => ({ answeredBy, request, response, task: { cancellable } });

/** Lets windows call these operations of the member's program. A window can call no other operation. */
function ofMember<const Name extends OperationName>(answeredBy: 'vault' | 'delegate', names: Name[]) {
  return Object.fromEntries(names.map((name) => [name, { answeredBy, ...operations[name] }])) as unknown as {
    readonly [Each in Name]: Channel<(typeof operations)[Each]['request'], (typeof operations)[Each]['response']>;
  };
}

function withoutPath<Name extends OperationName, Request extends z.ZodType>(
  name: Name,
  request: Request,
): Channel<Request, (typeof operations)[Name]['response']> {
  return { answeredBy: 'vault', ...operations[name], request };
}

const ofDelegate = <Request extends z.ZodType, Response extends z.ZodType>(
  name: OperationName,
  request: Request,
  response: Response,
): Channel<Request, Response> => ({ answeredBy: 'delegate', ...operations[name], request, response });

const name = shortName;
const datasetName = line(200).trim().min(1);
const token = localId;
/**
 * Further files to import. The import joins these files with the first file into one table.
 * The window refers to each file by a token, which is a random id (main/files.ts).
 */
const moreFiles = z.array(token).max(499).exactOptional();
const networkRef = z.strictObject({ networkId: localId });
const validatorRef = z.strictObject({ validatorId: localId });
const groupRef = z.strictObject({ networkId: localId, group: z.int().min(0).max(63) });
/** The chain accepts only one change to the validator set at a time. */
const validatorChange = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('add'), group: z.int().min(0).max(63), validator: listedValidatorView }),
  z.strictObject({ kind: z.literal('remove'), key: id32 }),
  z.strictObject({ kind: z.literal('replace'), key: id32, by: listedValidatorView }),
]);
const authorityAddresses = z.array(line(400)).max(authoritiesMax);
/**
 * `name` gives this company's authority a new name.
 * `renew` gives all authorities new shares of the master secret, even if the list of authorities does not change.
 */
const authoritiesChange = z.strictObject({
  add: authorityAddresses,
  remove: z.array(line(80)).max(authoritiesMax),
  name: name.exactOptional(),
  renew: z.boolean(),
});
/** A window names a source by a URL, and never by a path. */
const sourceUrl = line(4096).regex(/^(?!file:)[a-z][a-z.]+:\/\//i);
/** A delegate has one pseudonym, so the window chooses none. */
const ownFeedChoice = feedChoice.omit({ pseudonymIndex: true });
/** Where a subscription's deliveries go: a folder with a Delta table, or one growing CSV file. */
const deliveredInto = z.enum(['table', 'csv']);
const blockRef = z.strictObject({ networkId: localId, number: z.int().min(0) });

/** The channels of the main window. */
export const contract = {
  // The installation
  'app.get': call('main', nothing, appView),
  'app.settings': call('main', settingsView.partial(), appView),
  'app.services': call('main', nothing, z.array(serviceView)),
  /** Returns the proof engine that this machine uses. */
  'app.prover': call('main', nothing, z.strictObject({ engine: proofEngine })),
  'app.restartService': call('main', z.strictObject({ id: z.string().max(100) }), done),
  'app.logs': call('main', z.strictObject({ service: z.string().max(100).nullable() }), z.array(logLineView).max(2000)),
  'app.diagnostics': task('main', nothing, z.strictObject({ path: z.string().max(4096).nullable() })),
  'app.tasks': call('main', nothing, z.array(taskView).max(500)),
  'app.cancelTask': call('main', z.strictObject({ id: localId }), done),
  'app.copy': call('main', z.strictObject({ text: z.string().max(4096) }), done),
  'app.checkForUpdate': task('main', nothing, z.strictObject({ version: z.string().max(40).nullable() })),

  // First start, lock, profiles
  'lock.begin': call('main', z.strictObject({ withPassphrase: z.boolean() }), appView),
  'lock.lock': call('main', nothing, done),
  /** Opens the secret window if a passphrase is needed. */
  'lock.unlock': call('main', nothing, appView),
  /** Says what can replace a forgotten passphrase or a lost keychain. */
  'lock.ways': call('main', nothing, z.strictObject({ phrase: z.boolean(), backup: z.boolean(), startOver: z.boolean() })),
  /** Asks for a recovery phrase, or for a backup and its passphrase. Then asks for a new passphrase, and unlocks. */
  'lock.recover': call('main', z.strictObject({ from: z.enum(['phrase', 'backup']) }), appView),
  /**
   * Starts over with an empty installation. This is allowed only if `lock.ways` says so.
   * The old installation file is renamed, and `keptAs` is its new name.
   */
  'lock.startOver': call('main', nothing, z.strictObject({ keptAs: z.string().max(4096) })),
  'lock.changePassphrase': call('main', nothing, z.strictObject({ changed: z.boolean() })),
  'lock.removePassphrase': call('main', nothing, z.strictObject({ changed: z.boolean() })),
  'profile.create': task(
    'main',
    z.strictObject({
      name,
      /** Only the network's operator sees the real name and the contact. */
      realName: line(200).trim().min(1),
      contact: line(300).trim().min(1),
      roles: z.array(roleName).min(1),
      network: z.union([z.strictObject({ file: token }), z.strictObject({ own: localId })]),
      /**
       * If true, the app asks for an existing recovery phrase in the secret window.
       * The app then rebuilds the profile's history from the chain and the proxies.
       */
      restore: z.boolean(),
    }),
    z.strictObject({ profileId: localId }),
  ),
  /** Restores a profile from its recovery phrase. The network supplies the name, the contact and the roles. */
  'profile.restore': task('main', z.strictObject({ file: token }), z.strictObject({ profileId: localId })),
  /** Puts aside the active profile's ended delegate. The next source or subscription creates a new one. */
  'profile.replaceDelegate': call('main', nothing, done),
  'profile.switch': call('main', z.strictObject({ profileId: localId }), appView),
  'profile.rename': call('main', z.strictObject({ profileId: localId, name }), appView),
  'profile.showPhrase': call('main', nothing, done),
  'profile.rehearsePhrase': call('main', nothing, z.strictObject({ correct: z.boolean() })),
  /** Creates a network and two profiles with coins, and imports the sample data into the owner's profile. */
  'profile.trySample': task('main', nothing, z.strictObject({ owner: localId, consumer: localId })),
  'backup.save': task('main', nothing, z.strictObject({ saved: z.boolean(), bytes: z.int() })),
  /** Restores a profile or a network, depending on the file's content. */
  'backup.restore': task(
    'main',
    z.strictObject({ file: token }),
    z.union([z.strictObject({ profileId: localId }), z.strictObject({ networkId: localId })]),
  ),

  // Files
  /** Shows a dialog for choosing files. Returns an empty list if the user cancels. Only the kind `data` allows several files. */
  'file.choose': call(
    'main',
    z.strictObject({ kind: z.enum(['data', 'network', 'validator', 'pem', 'backup', 'powers']) }),
    z.array(fileView),
  ),
  /**
   * Registers a file that the user dropped on the window. Only the preload script may call this channel.
   * That script gets `path` from Electron, so a page cannot pass a path of its choice.
   */
  'file.dropped': call('main', z.strictObject({ path: z.string().min(1).max(4096) }), fileView),
  /** Shows a save dialog and writes an account statement. The path is null if the user cancels. */
  'file.saveStatement': call(
    'main',
    z.strictObject({ format: z.enum(['csv', 'html']), statement: statementView }),
    z.strictObject({ path: z.string().max(4096).nullable() }),
  ),
  /** Opens the system's file manager at a file that the user has saved. */
  'file.show': call('main', z.strictObject({ path: z.string().max(4096) }), done),
  /** Checks a buyer's sample file against the conditions of a request. */
  'file.try': call('data', z.strictObject({ file: token, words: requirementWordsView }), dryRunView),
  'file.sample': call('main', nothing, fileView),
  /** Selects a file that the watched folder lists, for an import by hand. */
  'file.watched': call('main', z.strictObject({ name: z.string().max(255) }), fileView),
  'file.readNetwork': call('main', z.strictObject({ file: token }), networkFileView),
  'file.readValidator': call('main', z.strictObject({ file: token }), listedValidatorView),
  'file.inspect': task('data', z.strictObject({ file: token, more: moreFiles, answers: readingAnswers.exactOptional() }), inspectionView),

  // The active profile
  ...ofMember('vault', [
    'dataset.list',
    'dataset.summary',
    'dataset.get',
    'dataset.copyWithUnits',
    'dataset.cut',
    'dataset.contents',
    'preset.list',
    'preset.remove',
    'watch.get',
    'watch.change',
    'watch.end',
    'dataset.publish',
    'dataset.pause',
    'dataset.confirm-units',
    'dataset.rename',
    'dataset.archive',
    'dataset.delete',
    'deletion.plan',
    'deletion.list',
    'requirement.open',
    'requirement.matches',
    'requirement.wanted',
    'requirement.mine',
    'requirement.get',
    'requirement.check',
    'requirement.publish',
    'requirement.continue',
    'requirement.discard',
    'requirement.close',
    'requirement.reclaim',
    'requirement.offers',
    'offer.dryRun',
    'offer.contents',
    'offer.make',
    'offer.continue',
    'offer.preview',
    'offer.planPreview',
    'offer.updatesNeeded',
    'offer.list',
    'offer.payments',
    'offer.earnings',
    'offer.get',
    'offer.step',
    'purchase.fetch',
    'purchase.accept',
    'purchase.receive',
    'purchase.confirm',
    'received.list',
    'received.check',
    'received.delete',
    'market.stated',
    'market.origin',
    'catalogue.list',
    'catalogue.own',
    'catalogue.proposal',
    'catalogue.add',
    'catalogue.remove',
    'terms.attached',
    'terms.attach',
    'terms.text',
    'market.requests',
    'market.prices',
    'market.pastTrades',
    'activity.list',
    'person.list',
    'person.names',
    'person.name',
    'outbox.list',
    'identity.get',
    'identity.apply',
    'identity.enrol',
    'identity.renew',
    'identity.withdraw',
    'network.status',
    'network.freshness',
    'network.dismissWarning',
    'network.checkKeys',
    'network.keysProgress',
    'statement.rates',
    'statement.list',
    'statement.get',
    'fees.get',
    'fees.setLimit',
    'ceremony.get',
    'ceremony.contribute',
    'listing.search',
    'listing.get',
    'listing.preview',
    'listing.suggest',
    'listing.add',
    'listing.end',
    'listing.mine',
    'listing.approve',
    'listing.deposits',
    'listing.limitDeposits',
    'order.place',
    'order.list',
    'order.cancel',
    'delegate.list',
    'delegate.change',
    'delegate.end',
  ]),
  // The main process adds the path to these calls. The path comes from a dialog, or from the token of a file that the user chose.
  'dataset.import': {
    ...withoutPath(
      'dataset.import',
      operations['dataset.import'].request.pick({ columns: true, answers: true, original: true, pseudonymIndex: true }).extend({
        file: token,
        more: moreFiles,
        name: datasetName,
        savePreset: operations['dataset.import'].request.shape.savePreset.unwrap().extend({ name: datasetName }).optional(),
      }),
    ),
    // The window has inspected the files before, so the report is dropped.
    response: z.object(datasetView.shape),
  },
  'watch.begin': withoutPath('watch.begin', operations['watch.begin'].request.omit({ path: true })),
  'received.save': withoutPath('received.save', operations['received.save'].request.omit({ path: true })),
  'received.export': withoutPath('received.export', operations['received.export'].request.omit({ path: true })),
  'requirement.export': withoutPath('requirement.export', operations['requirement.export'].request.omit({ path: true })),
  'activity.export': withoutPath('activity.export', operations['activity.export'].request.omit({ path: true })),
  'table.rows': call('vault', z.strictObject({ place: tablePlace, offset: z.int().min(0), count: z.int().min(1).max(1000) }), tableView),
  'table.statistics': call('vault', z.strictObject({ place: tablePlace, source: z.int().min(0) }), statisticsView),
  'table.series': call(
    'vault',
    z.strictObject({
      place: tablePlace,
      source: z.int().min(0),
      from: z.number().nullable(),
      to: z.number().nullable(),
      buckets: z.int().min(10).max(4000),
    }),
    seriesView,
  ),

  // The active profile's delegate. The first source or subscription creates it. Until then, the three lists are empty.
  ...ofMember('delegate', [
    'source.list',
    'source.get',
    'source.renewToken',
    'source.series',
    'source.recent',
    'source.remove',
    'source.browse',
    'source.watch',
    'source.disconnect',
    'feed.change',
    'feed.list',
    'feed.get',
    'feed.periods',
    'feed.pause',
    'feed.resume',
    'feed.end',
    'feed.approve',
    'subscription.list',
    'subscription.get',
    'subscription.periods',
    'subscription.change',
    'subscription.resume',
    'subscription.stop',
  ]),
  /** If `url` is null, a dialog asks for a folder. The answer is null if the user cancels. */
  'source.add': {
    ...ofDelegate(
      'source.add',
      operations['source.add'].request.omit({ access: true }).extend({
        url: sourceUrl.nullable(),
        tls: z.strictObject({ certificate: token, key: token }).optional(),
      }),
      operations['source.add'].response.nullable(),
    ),
    task: { cancellable: false },
  },
  /** With `askPassword`, the secret window first asks for the password of `access.user`. The answer is null if the user cancels. */
  'source.connect': ofDelegate(
    'source.connect',
    operations['source.connect'].request.extend({
      to: z.union([z.strictObject({ url: sourceUrl }), z.strictObject({ source: name }), connectionRef]),
      access: machineAccess
        .omit({ password: true })
        .extend({ identity: z.strictObject({ certificate: token, key: token }).optional(), authority: token.optional() }),
      askPassword: z.boolean().optional(),
    }),
    operations['source.connect'].response.nullable(),
  ),
  'source.change': ofDelegate(
    'source.change',
    operations['source.change'].request.omit({ access: true }),
    operations['source.change'].response,
  ),
  /** Shows a save dialog and writes this home's certificate for OPC UA servers. The answer is null if the user cancels. */
  'source.certificate': ofDelegate('source.certificate', nothing, operations['source.certificate'].response.nullable()),
  /** The delegate reads the source, and the dataset lands in the profile's vault. `pseudonymIndex` is one of the profile's. */
  ...ofMember('delegate', ['source.import']),
  'feed.plan': ofDelegate('feed.plan', ownFeedChoice, operations['feed.plan'].response),
  'feed.add': ofDelegate('feed.add', ownFeedChoice, feedView),
  /** With `into`, these two channels show a dialog first. The answer is null if the user cancels. */
  'subscription.add': ofDelegate(
    'subscription.add',
    operations['subscription.add'].request.omit({ path: true, pseudonymIndex: true }).extend({ into: deliveredInto.optional() }),
    subscriptionView.nullable(),
  ),
  'subscription.into': ofDelegate(
    'subscription.into',
    operations['subscription.into'].request.omit({ path: true }).extend({ into: deliveredInto }),
    subscriptionView.nullable(),
  ),

  // Operating a network
  'ownNetwork.create': task(
    'main',
    z.strictObject({
      name: line(networkNameMax).trim().min(1),
      proxies: z.int().min(1).max(proxiesMax),
      threshold: z.int().min(1).max(proxiesMax),
      /** The name or address under which other computers reach this computer. Without `host`, the network serves only this computer. */
      host: line(253).trim().min(1).exactOptional(),
      /** A TLS certificate for `host`. Without `tls`, the network creates its own certificate authority. */
      tls: z.strictObject({ certificate: token, privateKey: token }).exactOptional(),
      /** This company's name, and the addresses of the other founders' authorities. */
      founding: z.strictObject({ company: name, founders: authorityAddresses.min(1) }).exactOptional(),
    }),
    networkRef,
  ),
  'ownNetwork.start': task('main', networkRef, done, false),
  'ownNetwork.stop': task('main', networkRef, done, false),
  /** Permanently deletes a local network and its profiles. */
  'ownNetwork.remove': task('main', networkRef, done, false),
  /** Saves the whole network to one file. The network keeps running. */
  'ownNetwork.saveBackup': task('main', networkRef, z.strictObject({ saved: z.boolean(), bytes: z.int() })),
  'ownNetwork.schedule': call('main', networkRef, scheduleView.nullable()),
  /** A new schedule asks for a folder and a passphrase. `saved` is false if the user cancels. */
  'ownNetwork.setSchedule': call(
    'main',
    backupRhythm.extend({ networkId: localId, newFolder: z.boolean() }),
    z.strictObject({ saved: z.boolean() }),
  ),
  'ownNetwork.endSchedule': call('main', networkRef, done),
  'ownNetwork.lastDay': call('main', networkRef, z.strictObject({ nowMs: z.int(), spans: daySpans })),
  /** `nodes` are the numbers of storage nodes on this computer. */
  'ownNetwork.setQuotas': call(
    'operator',
    z.strictObject({ networkId: localId, nodes: z.array(z.int().min(1).max(99)).min(1).max(99), quotas: quotaSettings }),
    done,
  ),
  'ownNetwork.saveFile': call('main', networkRef, z.strictObject({ path: z.string().max(4096).nullable() })),
  'ownNetwork.blocks': call(
    'operator',
    z.strictObject({ networkId: localId, before: z.int().min(0).nullable() }),
    z.array(blockView).max(100),
  ),
  'ownNetwork.block': call('operator', blockRef, blockDetailView),
  /** Verifies that a block is final. The check trusts only the chain's initial settings (the genesis document). */
  'ownNetwork.checkBlock': call('operator', blockRef, blockProofView),
  'ownNetwork.validators': call('operator', networkRef, validatorsView),
  /**
   * Adds, removes or replaces a validator.
   * Waits until the change is final. Returns the number of the last block that was made under the old list of validators.
   */
  'ownNetwork.changeValidators': task('operator', z.strictObject({ networkId: localId, change: validatorChange }), final, false),
  'ownNetwork.misbehaviour': call('operator', networkRef, z.array(misbehaviourView)),
  'ownNetwork.pace': call('operator', z.strictObject({ networkId: localId, minutes: z.int().min(1).max(1440) }), paceView),
  /** These two channels start and stop one group of validators. The other groups keep running. */
  'ownNetwork.startGroup': task('main', groupRef, done, false),
  'ownNetwork.stopGroup': task('main', groupRef, done, false),
  /** Shows a save dialog and writes the logs of the network's services, with identifying data redacted. */
  'ownNetwork.saveLogs': call('main', networkRef, z.strictObject({ path: z.string().max(4096).nullable() })),
  'ownNetwork.applications': call('operator', networkRef, z.array(applicationView)),
  'ownNetwork.decide': task(
    'operator',
    z.strictObject({
      networkId: localId,
      applicationId: applicationIdText,
      outcome: z.enum(['approve', 'refuse', 'revoke']),
      reason: z.string().max(500),
      /** The coins that an approved member receives after enrolling. This field is ignored unless `outcome` is `approve`. */
      startingCoins: wei.exactOptional(),
    }),
    applicationView,
    false,
  ),
  'ownNetwork.fund': task(
    'operator',
    z.strictObject({ networkId: localId, address, amount: wei }),
    z.strictObject({ isResumed: z.boolean() }),
    false,
  ),
  'ownNetwork.file': call('main', networkRef, networkFileView),
  'ownNetwork.settlement': call('operator', networkRef, z.array(settledMonthView)),
  /** Returns a month with every trade, for all members or for one. */
  'ownNetwork.statement': call(
    'operator',
    networkRef.extend({ month: monthText, applicationId: applicationIdText.exactOptional() }),
    settlementView,
  ),
  'ownNetwork.rates': call('operator', networkRef, ratesSchema.nullable()),
  'ownNetwork.changeRate': call('operator', networkRef.extend({ change: rateChange }), done),
  /** Records a payment that was made outside the app. If `outside` is null, removes that record. */
  'ownNetwork.markPaid': call(
    'operator',
    networkRef.extend({
      month: monthText,
      applicationId: applicationIdText,
      outside: z
        .strictObject({
          paid: owedWei,
          note: line(noteLengthMax),
          money: z.strictObject({ amount: moneyText, currency: currencyCode }).exactOptional(),
        })
        .nullable(),
    }),
    done,
  ),
  'ownNetwork.proxies': call('operator', networkRef, z.array(proxyStorageView)),

  // Authorities. If a call still needs the approval of other companies, it fails with `AUTHORITIES_WAITING`.
  // The proposed change stays open, so the other companies can still approve it.
  /** Creates and starts a company's authority, which joins a network later. Port 0 picks a free port. */
  'ownNetwork.createAuthority': task(
    'main',
    z.strictObject({ name, host: line(253).trim().min(1), port: z.int().min(0).max(65_535) }),
    networkRef,
    false,
  ),
  /** Returns this authority's address. Other companies need the address to invite the authority into their network. */
  'ownNetwork.address': call('operator', networkRef, line(400).nullable()),
  'ownNetwork.authorities': call('operator', networkRef, authoritiesView),
  /** Returns the names of the companies at these addresses. */
  'ownNetwork.companies': call('operator', networkRef.extend({ addresses: authorityAddresses }), z.array(line(80))),
  /**
   * Changes the list of authorities.
   * If a version 1 PKG still holds the whole master secret, the call also splits that secret among the authorities.
   */
  'ownNetwork.changeAuthorities': task(
    'operator',
    networkRef.extend({ change: authoritiesChange }),
    z.strictObject({ faulty: z.array(line(80)) }),
    false,
  ),
  /** Sets the URL of the node from which the authority reads the chain, and restarts the authority. */
  'ownNetwork.setNode': call('main', networkRef.extend({ url: line(300).nullable() }), done),
  'ownNetwork.proposals': call('operator', networkRef, z.array(proposalView)),
  'ownNetwork.decideProposal': task('operator', networkRef.extend({ id: id32, outcome: z.enum(['approved', 'refused']) }), done, false),
  'ownNetwork.ceremony': call('operator', networkRef, ceremonyView.nullable()),
  /**
   * `file` holds the result of an earlier phase 1 (powers of tau). Without `file`, the members contribute to both phases of the ceremony.
   */
  'ownNetwork.beginCeremony': task('operator', networkRef.extend({ file: token.exactOptional() }), done),
  'ownNetwork.finishCeremony': task('operator', networkRef, done),
  'ownNetwork.cancelCeremony': call('operator', networkRef, done),

  // Running a validator in an existing network
  'validator.list': call('main', nothing, z.array(joinedValidatorView).max(100)),
  /**
   * Creates and starts a validator.
   * A new validator starts syncing the chain at once, but votes only after the network's operator has added it.
   */
  'validator.join': task(
    'main',
    z.strictObject({
      network: z.union([z.strictObject({ file: token }), z.strictObject({ own: localId })]),
      /** Name or address under which the other validators reach this machine. */
      host: line(255).trim().min(1),
    }),
    z.strictObject({ validatorId: localId, listed: listedValidatorView }),
  ),
  /**
   * Waits until the validator has synced the chain up to block `height`.
   * Returns the URL at which programs on this computer can reach the validator.
   */
  'validator.follow': task('main', z.strictObject({ validatorId: localId, height: z.int().min(0) }), z.strictObject({ url: line(300) })),
  'validator.start': task('main', validatorRef, done, false),
  'validator.stop': task('main', validatorRef, done, false),
  /** Stops the validator and deletes its folder, including its keys. */
  'validator.remove': task('main', validatorRef, done, false),
  /** Shows a save dialog and writes the file that the operator needs in order to add the validator. */
  'validator.saveFile': call('main', validatorRef, z.strictObject({ path: z.string().max(4096).nullable() })),
} as const satisfies Record<string, Channel>;

export type ChannelName = keyof typeof contract;
export type RequestOf<Name extends ChannelName> = z.infer<(typeof contract)[Name]['request']>;
export type ResponseOf<Name extends ChannelName> = z.infer<(typeof contract)[Name]['response']>;

/** The events that the main process sends to the main window. */
export const events = {
  /** The answer of `app.get` has changed. */
  'app.changed': nothing,
  'services.changed': nothing,
  'tasks.changed': nothing,
  /**
   * Reports the progress of one task. This event is frequent.
   * It carries the new progress, so that the window does not have to reload the task list each time.
   */
  'task.progress': z.strictObject({ id: localId, progress: progressView }),
  /** Data of the active profile or of a local network has changed. `topics` names the kinds of data that the window must reload. */
  'data.changed': z.strictObject({
    topics: z.array(topicName),
  }),
  /**
   * Asks the window to show an item. If the user clicked a notification, the window waits until `profile` is active.
   * If the user opened a `vouchsafe:` link, `profile` is null. The window then asks the user before it shows the item.
   */
  'app.show': z.strictObject({ about: aboutView, profile: localId.nullable() }),
  /** The user has opened an invitation link. The window asks the user before it follows the link. */
  'app.invited': invitationView,
  /** The user has opened a listing's link. The window asks the user before it follows the link. */
  'app.listing': z.strictObject({ link: listingName }),
  /** The user has chosen a page in the Help menu. `page` is the page's path in the project. */
  'app.help': z.strictObject({ page: z.string().max(80) }),
  /** A menu command for the window to run. The commands from `home` to `activity` each open a screen. */
  'app.command': z.strictObject({
    command: z.enum([
      'palette',
      'settings',
      'tasks',
      'import',
      'home',
      'datasets',
      'open-requirements',
      'requirements',
      'received',
      'activity',
    ]),
  }),
} as const satisfies Record<string, z.ZodType>;

export type EventName = keyof typeof events;
export type EventOf<Name extends EventName> = z.infer<(typeof events)[Name]>;

const words = z.string().max(400);
/** The question that the secret window shows. When the window opens, it requests this question from the main process. */
export const secretPurpose = z.discriminatedUnion('kind', [
  /** Shows a new recovery phrase, then asks for the three words at the positions in `confirm`. */
  z.strictObject({ kind: z.literal('new-phrase'), phrase: words, confirm: z.array(z.int().min(0).max(23)).length(3) }),
  z.strictObject({ kind: z.literal('show-phrase'), phrase: words }),
  z.strictObject({ kind: z.literal('enter-phrase') }),
  z.strictObject({ kind: z.literal('rehearse-phrase') }),
  z.strictObject({ kind: z.literal('unlock'), offersRecovery: z.boolean() }),
  z.strictObject({ kind: z.literal('new-passphrase'), reason: z.enum(['no-keychain', 'wanted']) }),
  z.strictObject({ kind: z.literal('backup-passphrase'), fresh: z.boolean() }),
  z.strictObject({ kind: z.literal('machine-password'), user: line(256), address: line(4096) }),
]);
export type SecretPurpose = z.infer<typeof secretPurpose>;

/** The channels of the secret window. The main process answers them itself. */
export const secretContract = {
  'secret.purpose': call('main', nothing, z.strictObject({ purpose: secretPurpose, language: settingsView.shape.language })),
  /** Submits the typed text, or null to cancel. If the returned `problem` is null, the main process closes the window. */
  'secret.give': call('main', z.strictObject({ text: z.string().max(1024).nullable() }), z.strictObject({ problem: said.nullable() })),
} as const satisfies Record<string, Channel>;
