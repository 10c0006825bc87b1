/**
 * Every channel between a window and the rest, once. The bridge, the router, the services and the renderer's client all
 * derive from this table; a message whose shape is not here does not pass, in either direction.
 *
 * Invariant: no shape has a place for a key, a phrase or a passphrase, except in `secretContract`, which only the secret
 * window may use: a window of its own without history, whose process ends with it (docs/desktop-app.md).
 */

import { z } from 'zod';
import { TERMS_LENGTH_MAX } from '../core/base/licences.ts';
import { networkNameMax, proxiesMax } from '../core/base/limits.ts';
import { readingAnswers } from '../core/dataset/import/answers.ts';
import { COLUMNS_MAX } from '../core/dataset/table/constants.ts';
import { exportFormats } from '../core/dataset/table/exported.ts';
import { SLOTS_MAX } from '../core/proofs/conditions/words.ts';
import { enrolmentBatchMax } from '../core/sharing/enrolment.ts';
import { monthPattern, noteLengthMax } from '../core/sharing/settlement.ts';
import {
  aboutView,
  activityView,
  address,
  applicationIdText,
  applicationView,
  appView,
  blockDetailView,
  blockProofView,
  blockView,
  checksView,
  datasetView,
  dryRunView,
  fileView,
  id32,
  identityView,
  inspectionView,
  invitationView,
  joinedValidatorView,
  line,
  listedValidatorView,
  listedView,
  listingView,
  localId,
  logLineView,
  matchView,
  misbehaviourView,
  networkFileView,
  networkStatusView,
  noteWordsView,
  offerIdText,
  offerView,
  originView,
  outboxView,
  owedWei,
  paceView,
  pastRequestView,
  pastTradesView,
  paymentView,
  personView,
  presetView,
  progressView,
  proofEngine,
  proxyStorageView,
  receivedView,
  requirementView,
  requirementWordsView,
  roleName,
  said,
  seriesView,
  serviceView,
  settingsView,
  settlementLineView,
  statedView,
  statementView,
  statisticsView,
  tablePlace,
  tableView,
  taskView,
  termsOfUseView,
  tradeStepName,
  unitLengthMax,
  validatorsView,
  watchedFolderView,
  wei,
} from './views.ts';

/** Who answers a call: main itself, or the service of that kind which belongs to the window's profile or to the named network. */
export type Answerer = 'main' | 'vault' | 'data' | 'operator' | 'proxy';

/** One channel. */
export interface Channel<Request extends z.ZodType = z.ZodType, Response extends z.ZodType = z.ZodType> {
  readonly answeredBy: Answerer;
  readonly request: Request;
  readonly response: Response;
  /** A task is shown in the tasks drawer with its progress; `cancellable` ones can be ended there. */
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

const nothing = z.strictObject({});
const done = z.strictObject({});
const name = line(80).trim().min(1);
const token = localId;
/** Files that are read as one with the first. */
const moreFiles = z.array(token).max(499).exactOptional();
const place = z
  .int()
  .min(0)
  .max(COLUMNS_MAX - 1);
const amount = wei;
const final = z.strictObject({ blockNumber: z.int() });
const datasetRef = z.strictObject({ datasetId: id32 });
const requirementRef = z.strictObject({ requestId: id32 });
const offerRef = z.strictObject({ offerId: offerIdText });
const networkRef = z.strictObject({ networkId: localId });
const validatorRef = z.strictObject({ validatorId: localId });
const groupRef = z.strictObject({ networkId: localId, group: z.int().min(0).max(63) });
/** One change of the validators at a time: the chain takes no more. */
const validatorChange = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('add'), group: z.int().min(0).max(63), validator: listedValidatorView }),
  z.strictObject({ kind: z.literal('remove'), key: id32 }),
  z.strictObject({ kind: z.literal('replace'), key: id32, by: listedValidatorView }),
]);
const settledMonth = z.string().regex(monthPattern);
const blockRef = z.strictObject({ networkId: localId, number: z.int().min(0) });

/** The most days that can be chosen for a request. */
export const publicationLimits = { days: 365, exclusiveDays: 3650 } as const;

/** The channels of ordinary windows. */
export const contract = {
  // The installation
  'app.get': call('main', nothing, appView),
  'app.settings': call('main', settingsView.partial(), appView),
  'app.services': call('main', nothing, z.array(serviceView)),
  /** Which prover makes the proofs on this machine. */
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
  /** Opens the secret window where a passphrase is needed. */
  'lock.unlock': call('main', nothing, appView),
  /**
   * Begins anew beside what is locked, where the system's keychain no longer opens the key: the installation's file, with
   * the sealed key in it, is kept as `keptAs`.
   */
  'lock.startOver': call('main', nothing, z.strictObject({ keptAs: z.string().max(4096) })),
  'lock.changePassphrase': call('main', nothing, z.strictObject({ changed: z.boolean() })),
  'lock.removePassphrase': call('main', nothing, z.strictObject({ changed: z.boolean() })),
  'profile.create': task(
    'main',
    z.strictObject({
      name,
      /** The real name and contact: for the operator of the PKG alone. */
      realName: line(200).trim().min(1),
      contact: line(300).trim().min(1),
      roles: z.array(roleName).min(1),
      network: z.union([z.strictObject({ file: token }), z.strictObject({ own: localId })]),
      /** Asks for an existing phrase in the secret window, and rebuilds the history from the chain and the proxies. */
      restore: z.boolean(),
    }),
    z.strictObject({ profileId: localId }),
  ),
  'profile.switch': call('main', z.strictObject({ profileId: localId }), appView),
  'profile.rename': call('main', z.strictObject({ profileId: localId, name }), appView),
  'profile.showPhrase': call('main', nothing, done),
  'profile.rehearsePhrase': call('main', nothing, z.strictObject({ correct: z.boolean() })),
  /** Makes a network, two profiles with coins, and imports the sample for the owner. */
  'profile.trySample': task('main', nothing, z.strictObject({ owner: localId, consumer: localId })),
  'backup.save': task('main', nothing, z.strictObject({ saved: z.boolean(), bytes: z.int() })),
  /** Of a profile or a network, whichever the file holds. */
  'backup.restore': task(
    'main',
    z.strictObject({ file: token }),
    z.union([z.strictObject({ profileId: localId }), z.strictObject({ networkId: localId })]),
  ),

  // Files
  /** None if the user cancels; several of data only. */
  'file.choose': call('main', z.strictObject({ kind: z.enum(['data', 'network', 'validator', 'pem', 'backup']) }), z.array(fileView)),
  /** `path` comes from the bridge alone, which asks Electron for the path of a dropped file. */
  'file.dropped': call('main', z.strictObject({ path: z.string().min(1).max(4096) }), fileView),
  /** Asks where to, and saves a statement of money; the path is null if the user cancels. */
  'file.saveStatement': call(
    'main',
    z.strictObject({ format: z.enum(['csv', 'html']), statement: statementView }),
    z.strictObject({ path: z.string().max(4096).nullable() }),
  ),
  /** Shows a file that the user has saved in the system's file manager. */
  'file.show': call('main', z.strictObject({ path: z.string().max(4096) }), done),
  /** Tries a request on a sample file of the buyer. */
  'file.try': call('data', z.strictObject({ file: token, words: requirementWordsView }), dryRunView),
  'file.sample': call('main', nothing, fileView),
  'file.readNetwork': call('main', z.strictObject({ file: token }), networkFileView),
  'file.readValidator': call('main', z.strictObject({ file: token }), listedValidatorView),
  'file.inspect': task('data', z.strictObject({ file: token, more: moreFiles, answers: readingAnswers.exactOptional() }), inspectionView),

  // Data of a profile
  'dataset.list': call('vault', nothing, z.array(datasetView)),
  'dataset.get': call('vault', datasetRef, datasetView),
  'dataset.import': task(
    'vault',
    z.strictObject({
      file: token,
      more: moreFiles,
      name: line(200).trim().min(1),
      /** What to record, by its place in the inspection; everything where it is null. */
      columns: z
        .array(z.strictObject({ place: z.int().min(0), unit: line(unitLengthMax) }))
        .min(1)
        .max(COLUMNS_MAX)
        .nullable(),
      answers: readingAnswers.exactOptional(),
      /** Kept for other files once this one is imported. */
      preset: presetView.exactOptional(),
      pseudonymIndex: z.int().min(0),
    }),
    datasetView,
  ),
  /** Makes a copy in which columns without a unit get the unit that the request asks for. */
  'dataset.copyWithUnits': task('vault', datasetRef.extend({ requestId: id32 }), datasetView, false),
  'preset.list': call('vault', nothing, z.array(presetView)),
  'preset.remove': call('vault', z.strictObject({ name: line(200) }), done),
  'watch.get': call('vault', nothing, watchedFolderView),
  /** Asks for a folder, and watches it from now on. */
  'watch.begin': call('vault', nothing, watchedFolderView),
  'watch.change': call('vault', z.strictObject({ quietSeconds: z.int().min(1).max(604_800) }), watchedFolderView),
  'watch.end': call('vault', nothing, watchedFolderView),
  /** Encrypts, and goes on (uploads, records, fetches the key) as far as the network allows; the rest waits in the outbox. */
  'dataset.publish': task('vault', datasetRef, datasetView),
  'dataset.pause': call('vault', datasetRef, datasetView),
  'dataset.remove': call('vault', datasetRef, done),
  'dataset.activity': call('vault', datasetRef, z.array(activityView)),
  'table.rows': call('data', z.strictObject({ place: tablePlace, offset: z.int().min(0), count: z.int().min(1).max(1000) }), tableView),
  'table.statistics': call('data', z.strictObject({ place: tablePlace, source: z.int().min(0) }), statisticsView),
  'table.series': call(
    'data',
    z.strictObject({
      place: tablePlace,
      source: z.int().min(0),
      from: z.number().nullable(),
      to: z.number().nullable(),
      buckets: z.int().min(10).max(4000),
    }),
    seriesView,
  ),

  // Requirements
  'requirement.open': call('vault', nothing, z.array(z.strictObject({ requirement: requirementView, matches: z.array(matchView) }))),
  'requirement.mine': call('vault', nothing, z.array(requirementView)),
  'requirement.get': call('vault', requirementRef, requirementView),
  'requirement.check': call('vault', z.strictObject({ words: requirementWordsView }), z.strictObject({ problem: said.nullable() })),
  'requirement.publish': task(
    'vault',
    z.strictObject({
      words: requirementWordsView,
      price: amount,
      days: z.int().min(1).max(publicationLimits.days),
      /** Days after the deadline on which nobody else may buy the data; 0 if others may. */
      exclusiveDays: z.int().min(0).max(publicationLimits.exclusiveDays),
      pseudonymIndex: z.int().min(0),
    }),
    requirementView,
  ),
  'requirement.continue': task('vault', requirementRef, requirementView),
  'requirement.discard': call('vault', requirementRef, done),
  'requirement.close': task('vault', requirementRef, done, false),
  'requirement.reclaim': task('vault', requirementRef, final, false),
  'requirement.offers': call('vault', requirementRef, z.array(offerView)),

  // Trades
  /** `columns` answer the slots in order; those with the titles asked for where it is null. */
  'offer.dryRun': call(
    'vault',
    z.strictObject({ requestId: id32, datasetId: id32, columns: z.array(place.nullable()).max(SLOTS_MAX).nullable() }),
    dryRunView,
  ),
  'offer.make': task(
    'vault',
    z.strictObject({ requestId: id32, datasetId: id32, columns: z.array(place).max(SLOTS_MAX).nullable() }),
    offerView,
  ),
  'offer.continue': task('vault', offerRef, offerView),
  'offer.list': call('vault', nothing, z.array(offerView)),
  'offer.payments': call('vault', nothing, z.array(paymentView)),
  'offer.get': call('vault', offerRef, offerView),
  'offer.step': task('vault', z.strictObject({ offerId: offerIdText, step: tradeStepName }), final, false),
  'purchase.fetch': task('vault', offerRef, offerView),
  /** `terms` is the hash of the terms of use that the buyer agrees to. */
  'purchase.accept': task('vault', offerRef.extend({ terms: id32.exactOptional(), described: id32.exactOptional() }), offerView),
  'purchase.receive': task('vault', offerRef, offerView),
  'purchase.confirm': task('vault', offerRef, offerView),
  'received.list': call('vault', nothing, z.array(receivedView)),
  'received.check': task('vault', offerRef, checksView),
  /** Asks where to, and copies the file; null when the user thought better of it. */
  'received.save': task(
    'vault',
    offerRef.extend({ note: noteWordsView.exactOptional() }),
    z.strictObject({ path: z.string().max(4096).nullable() }),
  ),
  /** The same as a table for other programs, with a description of its columns beside it. */
  'received.export': task(
    'vault',
    z.strictObject({ offerId: offerIdText, format: z.enum(exportFormats), note: noteWordsView.exactOptional() }),
    z.strictObject({ path: z.string().max(4096).nullable() }),
  ),

  // The catalogue, terms of use, and what the market knows of earlier trades
  'catalogue.list': call('vault', nothing, z.array(listedView)),
  'catalogue.own': call('vault', datasetRef, listingView.nullable()),
  /** What members would see of a dataset. */
  'catalogue.proposal': call('vault', datasetRef, listingView),
  'catalogue.add': call('vault', datasetRef.extend({ title: line(1000), keywords: z.array(line(2000)).max(1000) }), done),
  'catalogue.remove': call('vault', datasetRef, done),
  'terms.attached': call('vault', datasetRef, termsOfUseView),
  'terms.attach': call('vault', datasetRef.extend({ text: z.string().nullable() }), done),
  'terms.text': call('vault', z.strictObject({ hash: id32 }), z.strictObject({ text: line(TERMS_LENGTH_MAX) })),
  'market.requests': call('vault', nothing, z.array(pastRequestView)),
  'market.pastTrades': call('vault', z.strictObject({ owner: address }), pastTradesView),
  'market.stated': call('vault', offerRef, statedView.extend({ described: id32.exactOptional() })),
  'market.origin': call('vault', offerRef, originView),

  // What happened, and with whom
  'activity.list': call('vault', nothing, z.array(activityView)),
  'activity.export': task('vault', nothing, z.strictObject({ path: z.string().max(4096).nullable() })),
  'person.list': call('vault', nothing, z.array(personView)),
  'person.name': call('vault', z.strictObject({ address, name: line(80).trim() }), done),
  'outbox.list': call('vault', nothing, z.array(outboxView)),
  'identity.get': call('vault', nothing, identityView),
  'identity.apply': task(
    'vault',
    z.strictObject({
      realName: line(200).trim().min(1),
      contact: line(300).trim().min(1),
      roles: z.array(roleName).min(1),
    }),
    identityView,
  ),
  'identity.enrol': task('vault', z.strictObject({ count: z.int().min(1).max(enrolmentBatchMax) }), identityView),
  'identity.withdraw': task('vault', z.strictObject({ pseudonymIndex: z.int().min(0), to: address }), final, false),
  'network.status': call('vault', nothing, networkStatusView),

  // Operating
  'ownNetwork.create': task(
    'main',
    z.strictObject({
      name: line(networkNameMax).trim().min(1),
      proxies: z.int().min(1).max(proxiesMax),
      threshold: z.int().min(1).max(proxiesMax),
      /** Name or address under which other computers reach this one. Without it the network serves this computer only. */
      host: line(253).trim().min(1).exactOptional(),
      /** A certificate for `host`. Without it the network makes its own authority. */
      tls: z.strictObject({ certificate: token, privateKey: token }).exactOptional(),
    }),
    networkRef,
  ),
  'ownNetwork.start': task('main', networkRef, done, false),
  'ownNetwork.stop': task('main', networkRef, done, false),
  /** Removes a network that this installation made, and the profiles on it, for good. */
  'ownNetwork.remove': task('main', networkRef, done, false),
  /** Everything of the network in one file, while it runs. */
  'ownNetwork.saveBackup': task('main', networkRef, z.strictObject({ saved: z.boolean(), bytes: z.int() })),
  'ownNetwork.saveFile': call('main', networkRef, z.strictObject({ path: z.string().max(4096).nullable() })),
  'ownNetwork.blocks': call(
    'operator',
    z.strictObject({ networkId: localId, before: z.int().min(0).nullable() }),
    z.array(blockView).max(100),
  ),
  'ownNetwork.block': call('operator', blockRef, blockDetailView),
  /** Checks why a block is final with nothing but the genesis document. */
  'ownNetwork.checkBlock': call('operator', blockRef, blockProofView),
  'ownNetwork.validators': call('operator', networkRef, validatorsView),
  /** Takes a validator in, lets one go, or puts one in the place of another; answers when that is final, with the last block of the old epoch. */
  'ownNetwork.changeValidators': task('operator', z.strictObject({ networkId: localId, change: validatorChange }), final, false),
  'ownNetwork.misbehaviour': call('operator', networkRef, z.array(misbehaviourView)),
  'ownNetwork.pace': call('operator', z.strictObject({ networkId: localId, minutes: z.int().min(1).max(1440) }), paceView),
  /** One group of validators, so that its operator can do without it for a while; the rest goes on. */
  'ownNetwork.startGroup': task('main', groupRef, done, false),
  'ownNetwork.stopGroup': task('main', groupRef, done, false),
  /** Asks where to, and saves what the services of the network wrote, without what tells who somebody is. */
  'ownNetwork.saveLogs': call('main', networkRef, z.strictObject({ path: z.string().max(4096).nullable() })),
  'ownNetwork.applications': call('operator', networkRef, z.array(applicationView)),
  'ownNetwork.decide': task(
    'operator',
    z.strictObject({
      networkId: localId,
      applicationId: applicationIdText,
      outcome: z.enum(['approve', 'refuse', 'revoke']),
      reason: z.string().max(500),
      /** With an approval: sent once the member has enrolled. */
      startingCoins: amount.exactOptional(),
    }),
    applicationView,
    false,
  ),
  'ownNetwork.fund': task('operator', z.strictObject({ networkId: localId, address, amount }), done, false),
  'ownNetwork.file': call('main', networkRef, networkFileView),
  'ownNetwork.settlement': call(
    'operator',
    networkRef,
    z.array(z.strictObject({ month: settledMonth, isOver: z.boolean(), lines: z.array(settlementLineView) })),
  ),
  /** Null removes the mark. */
  'ownNetwork.markPaid': call(
    'operator',
    networkRef.extend({
      month: settledMonth,
      applicationId: applicationIdText,
      outside: z.strictObject({ paid: owedWei, note: line(noteLengthMax) }).nullable(),
    }),
    done,
  ),
  'ownNetwork.proxies': call('operator', networkRef, z.array(proxyStorageView)),

  // Running a validator in a network that exists
  'validator.list': call('main', nothing, z.array(joinedValidatorView).max(100)),
  /** Makes its keys and starts it, so that it follows the chain. It votes once the operator of the network has taken it in. */
  'validator.join': task(
    'main',
    z.strictObject({
      network: z.union([z.strictObject({ file: token }), z.strictObject({ own: localId })]),
      /** Name or address under which the other validators reach this machine. */
      host: line(255).trim().min(1),
    }),
    z.strictObject({ validatorId: localId, listed: listedValidatorView }),
  ),
  /** Waits until it has the blocks up to a height. */
  'validator.follow': task('main', z.strictObject({ validatorId: localId, height: z.int().min(0) }), done),
  'validator.start': task('main', validatorRef, done, false),
  'validator.stop': task('main', validatorRef, done, false),
  /** Stops it and removes its folder with its keys. */
  'validator.remove': task('main', validatorRef, done, false),
  /** Asks where to, and saves what the operator of the network needs to take it in. */
  'validator.saveFile': call('main', validatorRef, z.strictObject({ path: z.string().max(4096).nullable() })),
} as const satisfies Record<string, Channel>;

export type ChannelName = keyof typeof contract;
export type RequestOf<Name extends ChannelName> = z.infer<(typeof contract)[Name]['request']>;
export type ResponseOf<Name extends ChannelName> = z.infer<(typeof contract)[Name]['response']>;

/** What the rest tells windows without being asked. */
export const events = {
  /** The answer of `app.get` has changed. */
  'app.changed': nothing,
  'services.changed': nothing,
  'tasks.changed': nothing,
  /** Progress of one task, more often than `tasks.changed`. */
  'task.progress': z.strictObject({ id: localId, progress: progressView }),
  /** Something of the active profile or of an own network changed; the window asks again for what it shows. */
  'data.changed': z.strictObject({
    topics: z.array(
      z.enum([
        'datasets',
        'requirements',
        'offers',
        'received',
        'catalogue',
        'activity',
        'people',
        'identity',
        'network',
        'outbox',
        'operator',
      ]),
    ),
  }),
  /** Show a thing: that of a notification once its profile is active; that of a deep link, which names none, once the user has agreed. */
  'app.show': z.strictObject({ about: aboutView, profile: localId.nullable() }),
  /** A deep link that invites to a network says whose signature the network's file must have. It is asked about first. */
  'app.invited': invitationView,
  /** A command of the menu that the window carries out; the last ones are screens. */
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
/** What the secret window is for; it asks when it opens. */
export const secretPurpose = z.discriminatedUnion('kind', [
  /** A new phrase: shown, then three of its words are asked for. */
  z.strictObject({ kind: z.literal('new-phrase'), phrase: words, confirm: z.array(z.int().min(0).max(23)).length(3) }),
  z.strictObject({ kind: z.literal('show-phrase'), phrase: words }),
  z.strictObject({ kind: z.literal('enter-phrase') }),
  z.strictObject({ kind: z.literal('rehearse-phrase') }),
  z.strictObject({ kind: z.literal('unlock'), wrong: z.boolean() }),
  z.strictObject({ kind: z.literal('new-passphrase'), reason: z.enum(['no-keychain', 'wanted']) }),
  z.strictObject({ kind: z.literal('backup-passphrase'), fresh: z.boolean() }),
]);
export type SecretPurpose = z.infer<typeof secretPurpose>;

/** The channels of the secret window. Main answers them itself. */
export const secretContract = {
  'secret.purpose': call('main', nothing, z.strictObject({ purpose: secretPurpose, language: settingsView.shape.language })),
  /** Text that was typed; null closes the window without it. The answer says what was wrong with it, or that the window may close. */
  'secret.give': call('main', z.strictObject({ text: z.string().max(1024).nullable() }), z.strictObject({ problem: said.nullable() })),
} as const satisfies Record<string, Channel>;

export type SecretChannelName = keyof typeof secretContract;

/** Every answer of a call. */
export type Answer<Value> =
  { readonly ok: true; readonly value: Value } | { readonly ok: false; readonly error: import('./views.ts').ErrorView };
