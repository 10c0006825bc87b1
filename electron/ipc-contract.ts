/**
 * Defines all IPC channels of the app's windows. The preload script, the router, the services and the renderer all use these definitions.
 * In both directions, a message that does not match its schema is refused.
 * A profile is one member's keys and data.
 * Its delegate has a separate home (a folder of keys and data) and does unattended work, here or on another computer, a gateway.
 * A share gives data to one invited partner, and a fleet collects the readings of a machine maker's customers.
 * Invariant: only `secretContract` may carry a key, a recovery phrase, a passphrase, a machine's password or a bucket's secret key.
 * Only the secret window may use the channels of `secretContract`. That separate window shows such secrets, and asks the user for them.
 */

import { z } from 'zod';
import { networkNameMax, proxiesMax, sessionTokenLengthMax } from '../core/base/limits.ts';
import { importOptionsSchema } from '../core/dataset/import/options.ts';
import { exportFormats } from '../core/dataset/table/exported.ts';
import { delegateName, delegateView } from '../core/features/delegates/operations/delegates.ts';
import { templateSchema } from '../core/features/feeds/rules/template.ts';
import { customerName, customerView, downloadUrl, supplyView } from '../core/features/fleets/operations/invited-fleets.ts';
import { listingName } from '../core/features/listings/operations/listings.ts';
import { sharePlanView, shareView } from '../core/features/shares/operations/shares.ts';
import { authorityAddresses, host, nodePorts, port } from '../core/network/operations/founding.ts';
import { operatorOperations } from '../core/network/operations/operator.ts';
import { listedValidatorView } from '../core/network/operations/operator-views.ts';
import { connectionTestView } from '../core/platform/operations/connection.ts';
import { roleRequestView } from '../core/platform/operations/identity.ts';
import { type Operation, operationsIn } from '../core/platform/operations/operation.ts';
import {
  aboutView,
  done,
  fileToken,
  languageName,
  line,
  localId,
  localizedText,
  moreFiles,
  nothing,
  progressView,
  proofEngine,
  roleName,
  savedFile,
  shortName,
  taskView,
  topicName,
} from '../core/platform/operations/shapes.ts';
import { backupRhythm, daySpans, scheduleView } from '../core/platform/operations/unattended.ts';
import { statedName } from '../core/platform/rules/membership/admission.ts';
import { comparisonView, evidenceView } from '../core/program/operations/evidence.ts';
import { operations } from '../core/program/operations/table.ts';
import { dryRunView, requirementDescriptionView } from '../core/trade/operations/requests.ts';
import {
  appView,
  exampleView,
  fileView,
  inspectionView,
  invitationView,
  joinedValidatorView,
  logLineView,
  networkFileView,
  serviceView,
  settingsView,
  statementView,
} from './views.ts';

const main = operationsIn('main');
const mainEvenLocked = operationsIn('main', { whileLocked: true });
/**
 * Declares channels that also work before the app is set up.
 * A new user can thus inspect an invitation or network file, and test the connection, before choosing how to protect the keys.
 */
const mainAtFirstStart = operationsIn('main', { atFirstStart: true });
const data = operationsIn('data');

type WithNetwork<Request> = Request extends z.ZodObject<infer Shape> ? z.ZodObject<Shape & typeof networkRef.shape> : never;
type ChannelOf<Entry> =
  Entry extends Operation<infer _Request, infer _Response, infer Process, infer Request, infer Response>
    ? Operation<Process extends 'operator' ? WithNetwork<Request> : Request, Response, Process>
    : never;
type ChannelsOf<Table> = { readonly [Name in keyof Table as Table[Name] extends { runsIn: null } ? never : Name]: ChannelOf<Table[Name]> };

/** Returns the operations that a window may call, with the schemas that apply to a window. */
function channelsOf<Table extends Record<string, Operation>>(table: Table): ChannelsOf<Table> {
  const channels: Record<string, Operation> = {};
  for (const [name, { windowRequest, windowResponse, ...entry }] of Object.entries(table)) {
    if (entry.runsIn === null) continue;
    let request = windowRequest?.(entry.request) ?? entry.request;
    if (entry.runsIn === 'operator') request = (request as z.ZodObject).extend(networkRef.shape);
    channels[name] = { ...entry, request, response: windowResponse?.(entry.response) ?? entry.response };
  }
  return channels as ChannelsOf<Table>;
}

const pendingLinkView = z.strictObject({
  id: localId,
  target: z.union([z.strictObject({ about: aboutView }), z.strictObject({ listing: listingName })]),
});
export type PendingLinkView = z.infer<typeof pendingLinkView>;
/**
 * What the window may show of an invitation to a network, as the file states it.
 * The admission (the operator's approval in advance) is a secret, so it stays in the main process.
 */
const networkInvitationView = z.strictObject({
  id: localId,
  networkName: line(80),
  /** This installation's profiles in that network. */
  profiles: z.array(localId),
  from: statedName.nullable(),
  invitee: statedName.nullable(),
  hasAdmission: z.boolean(),
});
export type NetworkInvitationView = z.infer<typeof networkInvitationView>;
/** The invitation to a share. */
const pendingInvitationView = sharePlanView
  .pick({ kind: true, title: true, price: true, fromMs: true, untilMs: true, sealed: true, readers: true })
  .extend(networkInvitationView.shape);
export type PendingInvitationView = z.infer<typeof pendingInvitationView>;

/**
 * What the window may show of a machine maker's invitation to its fleet. The invitation's key stays in the main process.
 * The window never receives the maker's code, which verifies the invitation, because the user must get that code from the maker by phone.
 */
const fleetInvitationView = supplyView
  .pick({ maker: true, template: true, terms: true, machinesMax: true })
  .extend({ ...networkInvitationView.shape, isCompared: z.boolean() });
export type FleetInvitationView = z.infer<typeof fleetInvitationView>;

/**
 * Whether a share is sealed (readable only by its two sides), and who can read it, according to the invitation file.
 * That file is unsigned, so these are only claims.
 */
const claimedSeal = pendingInvitationView.pick({ sealed: true, readers: true });
export type ClaimedSeal = z.infer<typeof claimedSeal>;

/** Null stands for an installation without a profile. */
const draftOwner = z.strictObject({ profileId: localId.nullable() });
const linkRef = z.strictObject({ id: localId });
const invitedMachine = operations['fleet.add'].request.omit({ listing: true }).extend({ file: fileToken });
/** Without `network`, the evidence is checked against the network file of the active profile. */
const evidenceFiles = z.strictObject({ file: fileToken, network: fileToken.optional(), acceptLarge: z.boolean().exactOptional() });
const name = shortName;
const networkRef = z.strictObject({ networkId: localId });
const validatorRef = z.strictObject({ validatorId: localId });
const groupRef = z.strictObject({ networkId: localId, group: z.int().min(0).max(63) });

/** The channels of the main window: the operations that windows may call, and the calls that exist only in the app. */
export const contract = {
  ...channelsOf(operations),
  ...channelsOf(operatorOperations),

  // The installation
  'app.get': mainEvenLocked.query(nothing, appView, []),
  'app.settings': mainEvenLocked.action(settingsView.partial(), appView),
  'app.services': mainEvenLocked.query(nothing, z.array(serviceView), []),
  /** Returns the proof engine that this machine uses. */
  'app.prover': mainEvenLocked.query(nothing, z.strictObject({ engine: proofEngine }), []),
  'app.restartService': mainEvenLocked.action(z.strictObject({ id: z.string().max(100) }), done),
  'app.logs': mainEvenLocked.query(z.strictObject({ service: z.string().max(100).nullable() }), z.array(logLineView).max(2000), []),
  'app.diagnostics': mainEvenLocked.task(nothing, savedFile),
  'app.tasks': mainEvenLocked.query(nothing, z.array(taskView).max(500), []),
  'app.cancelTask': mainEvenLocked.action(z.strictObject({ id: localId }), done),
  'app.copy': mainEvenLocked.action(z.strictObject({ text: z.string().max(4096) }), done),
  'app.restartAndUpdate': mainEvenLocked.action(nothing, done),
  'app.checkForUpdate': mainEvenLocked.task(nothing, z.strictObject({ version: z.string().max(40).nullable() })),

  // Links and invitations that wait for the user's decision.
  // The first two calls work before the app is set up, and do nothing while it is locked.
  'app.links': mainEvenLocked.query(
    nothing,
    z.strictObject({
      links: z.array(pendingLinkView),
      invitations: z.array(pendingInvitationView),
      networkInvitations: z.array(networkInvitationView),
      fleetInvitations: z.array(fleetInvitationView),
    }),
    [],
  ),
  'app.discardLink': mainEvenLocked.action(linkRef, done),
  'clock.show': main.query(nothing, z.strictObject({ jumpedDays: z.int() }), []),
  'clock.confirm': main.action(nothing, done),
  /** The entries of unfinished forms, by their keys. Main does not interpret the texts. A text of null deletes its entry. */
  'draft.list': main.query(draftOwner, z.record(z.string(), z.string()), []),
  'draft.save': main.action(draftOwner.extend({ key: z.string().max(1000), text: z.string().max(900_000).nullable() }), done),
  'link.openFile': mainAtFirstStart.action(z.strictObject({ file: fileToken }), done),
  /** Selects the network file that an invitation carries. */
  'link.networkFile': mainAtFirstStart.query(linkRef, fileView, []),
  /** Gives an invitation to a profile, which becomes the active one. */
  'link.accept': main.action(linkRef.extend({ profileId: localId }), shareView.pick({ shareId: true })),
  /**
   * Compares the code that the user got from the maker with a fleet invitation.
   * The invitation cannot be used to join until the code has matched.
   */
  'link.compareCode': mainAtFirstStart.action(linkRef.extend({ code: z.string().max(100) }), done),
  /** Like `link.accept`, for an invitation to a fleet. */
  'link.supply': main.action(linkRef.extend({ profileId: localId }), supplyView.pick({ supplyId: true })),
  /**
   * Uses an invitation's admission (the operator's approval in advance) for the active profile, whose application to join is still pending.
   */
  'link.admit': main.action(linkRef, done),
  /**
   * Moves the active profile's invitations to feeds and fleets into its delegate, the second home that does the profile's unattended work.
   */
  'link.handOver': main.action(nothing, done),
  /** Asks where to save a fleet's invitation, signed for one of the active profile's gateways. The path is null if the user cancels. */
  'link.saveForGateway': main.action(operations['supply.handOver'].request, z.strictObject({ path: line(4096).nullable() })),
  /**
   * This channel and the next run `fleet.check` and `fleet.add` for the feed in an invitation file.
   * They take the file, because the window must not see the feed's link.
   */
  'link.checkMachine': main.query(invitedMachine, operations['fleet.check'].response.extend({ share: claimedSeal }), []),
  /** Adds the machine to the fleet, and accepts its invitation. `shareId` is null if the profile already buys that feed. */
  'link.addMachine': main.action(invitedMachine, z.strictObject({ shareId: shareView.shape.shareId.nullable() })),
  /**
   * Asks for a folder, and writes each customer's invitation there. `admits` works only if this app runs the network.
   * Returns null if the user cancels.
   */
  'customer.inviteAll': main.task(
    operations['customer.invite'].request.omit({ customer: true }).extend({
      customers: z.array(customerName).min(1).max(1000),
      from: statedName.optional(),
      admits: z.boolean(),
      letter: z.strictObject({ downloadUrl, language: languageName }).optional(),
    }),
    z
      .strictObject({
        folder: line(4096),
        invitations: z.array(customerView.pick({ customer: true, code: true }).extend({ path: line(4096).nullable(), isNew: z.boolean() })),
      })
      .nullable(),
  ),

  // First start, lock, profiles
  /** `withPassphrase` is null for the sample, which postpones the question. */
  'lock.begin': mainEvenLocked.action(z.strictObject({ withPassphrase: z.boolean().nullable() }), appView),
  'lock.lock': mainEvenLocked.action(nothing, done),
  /** Opens the secret window if a passphrase is needed. */
  'lock.unlock': mainEvenLocked.action(nothing, appView),
  /** Returns the ways in which the user can recover from a forgotten passphrase or a lost keychain. */
  'lock.ways': mainEvenLocked.query(nothing, z.strictObject({ phrase: z.boolean(), backup: z.boolean(), startOver: z.boolean() }), []),
  /** Asks for a recovery phrase, or for a backup and its passphrase. Then asks for a new passphrase, and unlocks. */
  'lock.recover': mainEvenLocked.action(z.strictObject({ from: z.enum(['phrase', 'backup']) }), appView),
  /**
   * Starts over with an empty installation. This is allowed only if `lock.ways` says so.
   * The old installation file is renamed, and `keptAs` is its new name.
   */
  'lock.startOver': mainEvenLocked.action(nothing, z.strictObject({ keptAs: z.string().max(4096) })),
  /** Lists the times at which the user started over, newest first. */
  'lock.earlier': mainEvenLocked.query(nothing, z.array(z.int()), []),
  /** Undoes the `lock.startOver` of that time, while the new installation is empty. */
  'lock.goBack': mainEvenLocked.action(z.strictObject({ atMs: z.int().min(0) }), done),
  'lock.changePassphrase': mainEvenLocked.action(nothing, z.strictObject({ changed: z.boolean() })),
  'lock.removePassphrase': mainEvenLocked.action(nothing, z.strictObject({ changed: z.boolean() })),
  'profile.create': main.task(
    z.strictObject({
      name,
      /** Only the network's operator sees the real name and the contact. */
      realName: line(200).trim().min(1),
      contact: line(300).trim().min(1),
      roles: z.array(roleName).min(1),
      /** `invitation` is the id of a pending invitation. If that invitation has an admission, it is sent with the application to join. */
      network: z.union([z.strictObject({ file: fileToken }), z.strictObject({ own: localId }), z.strictObject({ invitation: localId })]),
      /**
       * If true, the app asks for an existing recovery phrase in the secret window.
       * The app then rebuilds the profile's history from the chain and the proxies.
       */
      restore: z.boolean(),
      /** The id of a standalone profile. That profile then joins the network, and no new profile is made. */
      standalone: localId.optional(),
    }),
    z.strictObject({ profileId: localId }),
  ),
  /** Creates an owner's profile without a network. */
  'profile.createStandalone': main.action(z.strictObject({ name }), z.strictObject({ profileId: localId })),
  /** Restores a profile from its recovery phrase. The network supplies the name, the contact and the roles. */
  'profile.restore': main.task(z.strictObject({ file: fileToken }), z.strictObject({ profileId: localId })),
  /** Archives the active profile's delegate after that delegate has ended. The next source or subscription creates a new delegate. */
  'profile.replaceDelegate': main.action(nothing, done),
  /**
   * Applies for an additional role, even if an earlier application was refused.
   * If this installation runs the network, the role is approved at once.
   */
  'profile.addRole': main.task(z.strictObject({ role: roleName }), roleRequestView, { cancellable: false }),
  /** Asks for a folder and a passphrase, and saves a new delegate's home there. Returns null if the user cancels. */
  'profile.addGateway': main.task(
    z.strictObject({
      name: delegateName,
      workingBalance: delegateView.shape.workingBalance,
      /** The fleet whose invitation is signed for the gateway, and saved in its folder. */
      supply: operations['supply.handOver'].request.shape.supply.optional(),
    }),
    z.strictObject({ path: line(4096), isLocalNetwork: z.boolean() }).nullable(),
    { cancellable: false },
  ),
  'profile.switch': main.action(z.strictObject({ profileId: localId }), appView),
  'profile.rename': main.action(z.strictObject({ profileId: localId, name }), appView),
  /** Describes the active profile's network file. It contacts nobody. */
  'network.file': main.query(nothing, networkFileView, ['network']),
  /**
   * For a share that has no partner yet, returns the network's code from each invitation file that this installation has saved, newest
   * first.
   */
  'share.networkCodes': main.query(shareView.pick({ shareId: true }), z.array(line(40)), []),
  'profile.showPhrase': main.action(nothing, done),
  'profile.rehearsePhrase': main.action(nothing, z.strictObject({ correct: z.boolean() })),
  /** Creates a network and two profiles with coins, and imports the sample data into the owner's profile. */
  'profile.trySample': main.task(nothing, z.strictObject({ owner: localId, consumer: localId })),
  /** Gives the sample's buyer, who must be the active profile, a fleet of simulated machines. Safe to repeat. */
  'profile.addSampleFleet': main.task(nothing, done),
  /** Puts a simulated machine's feed and the sample dataset on sale in the sample's network. Safe to repeat. */
  'profile.startSampleMachine': main.task(nothing, done, { cancellable: false }),
  'backup.save': main.task(z.strictObject({ readings: z.boolean().optional() }), z.strictObject({ saved: z.boolean(), bytes: z.int() })),
  /** Restores a profile or a network, depending on the file's content. */
  'backup.restore': main.task(
    z.strictObject({ file: fileToken }),
    z.union([z.strictObject({ profileId: localId }), z.strictObject({ networkId: localId })]),
  ),

  // Files
  /** Shows a dialog for choosing files. Returns an empty list if the user cancels. Only the kind `data` allows several files. */
  'file.choose': mainAtFirstStart.action(
    z.strictObject({
      kind: z.enum(['data', 'network', 'invitation', 'validator', 'pem', 'backup', 'powers', 'template', 'list', 'evidence']),
    }),
    z.array(fileView),
  ),
  /**
   * Registers a file that the user dropped on the window. Only the preload script may call this channel.
   * That script gets `path` from Electron, so a page cannot pass a path of its choice.
   */
  'file.dropped': mainAtFirstStart.action(z.strictObject({ path: z.string().min(1).max(4096) }), fileView),
  /** Shows a save dialog and writes an account statement. The path is null if the user cancels. */
  'file.saveStatement': main.action(z.strictObject({ format: z.enum(['csv', 'html', 'pdf']), statement: statementView }), savedFile),
  /**
   * Shows a save dialog and writes a picture of the data viewer. `png` is in base64, and the required prefix is the signature of PNG files.
   */
  'file.savePicture': main.action(
    z.strictObject({ name: z.string().max(60), png: z.string().max(50_000_000).startsWith('iVBORw0KGg') }),
    savedFile,
  ),
  /** Opens the system's file manager at a file that the user has saved. */
  'file.show': main.action(z.strictObject({ path: z.string().max(4096) }), done),
  /**
   * Checks a buyer's sample file against the conditions of a request. `words` is the request's description, which states those conditions.
   */
  'file.try': data.query(z.strictObject({ file: fileToken, words: requirementDescriptionView }), dryRunView, []),
  /** Says what a buyer's file of good data suggests for the test `healthy` of each requested column. */
  'file.advise': data.action(z.strictObject({ file: fileToken, words: requirementDescriptionView }), exampleView),
  'file.sample': main.action(nothing, fileView),
  /** Selects a file that the watched folder lists, for an import by hand. */
  'file.watched': main.action(z.strictObject({ name: z.string().max(255) }), fileView),
  'file.readNetwork': mainAtFirstStart.query(z.strictObject({ file: fileToken }), networkFileView, []),
  /** Contacts the hosts in a network file. It sends no name, token or key. */
  'file.testNetwork': mainAtFirstStart.action(z.strictObject({ file: fileToken }), connectionTestView),
  'file.readTemplate': main.query(z.strictObject({ file: fileToken, isOwn: z.boolean().optional() }), templateSchema, []),
  /** Returns the names in a list of companies. */
  'file.readInvitees': data.query(z.strictObject({ file: fileToken }), z.array(statedName), []),
  'file.readValidator': main.query(z.strictObject({ file: fileToken }), listedValidatorView, []),
  'file.lines': data.query(
    z.strictObject({ file: fileToken, answers: importOptionsSchema }),
    z.array(z.strictObject({ line: z.int(), text: line(200) })),
    [],
  ),
  'file.inspect': data.task(
    z.strictObject({ file: fileToken, more: moreFiles, answers: importOptionsSchema.exactOptional() }),
    inspectionView,
  ),
  'evidence.verify': mainAtFirstStart.task(evidenceFiles, evidenceView),
  'evidence.compare': mainAtFirstStart.task(evidenceFiles.extend({ otherFile: fileToken }), comparisonView),
  /** Shows a save dialog, verifies the evidence again, and writes its table. */
  'evidence.export': mainAtFirstStart.task(evidenceFiles.extend({ format: z.enum(exportFormats) }), savedFile),

  // Operating a network
  /**
   * Creates and starts a network of one company. Its services run together as a node, behind one port.
   * Without `host`, the network serves only this computer.
   */
  'ownNetwork.host': main.task(
    z.strictObject({
      name,
      host: host.exactOptional(),
      port,
      tls: z.strictObject({ certificate: fileToken, privateKey: fileToken }).exactOptional(),
    }),
    networkRef,
  ),
  'ownNetwork.create': main.task(
    z.strictObject({
      name: line(networkNameMax).trim().min(1),
      proxies: z.int().min(1).max(proxiesMax),
      threshold: z.int().min(1).max(proxiesMax),
      /** The name or address under which other computers reach this computer. Without `host`, the network serves only this computer. */
      host: host.exactOptional(),
      /** A TLS certificate for `host`. Without `tls`, the network creates its own certificate authority. */
      tls: z.strictObject({ certificate: fileToken, privateKey: fileToken }).exactOptional(),
      /** Accepts that strangers can read the chain. Needed with `host`, unless `founding` is set, which makes a closed network. */
      open: z.boolean().exactOptional(),
      /**
       * Set if several companies found the network together: this company's name, and the addresses of the other founders' nodes.
       * The call then returns once the others are invited.
       */
      founding: z.strictObject({ company: name, founders: authorityAddresses.min(1) }).exactOptional(),
    }),
    networkRef,
  ),
  'ownNetwork.start': main.task(networkRef, done, { cancellable: false }),
  'ownNetwork.stop': main.task(networkRef, done, { cancellable: false }),
  /** Permanently deletes a local network and its profiles. */
  'ownNetwork.remove': main.task(networkRef, done, { cancellable: false }),
  /** Saves the whole network to one file. The network keeps running. */
  'ownNetwork.saveBackup': main.task(networkRef, z.strictObject({ saved: z.boolean(), bytes: z.int() })),
  'ownNetwork.schedule': main.query(networkRef, scheduleView.nullable(), ['operator']),
  /** A new schedule asks for a folder and a passphrase. `saved` is false if the user cancels. */
  'ownNetwork.setSchedule': main.action(
    backupRhythm.extend({ networkId: localId, newFolder: z.boolean() }),
    z.strictObject({ saved: z.boolean() }),
  ),
  'ownNetwork.endSchedule': main.action(networkRef, done),
  'ownNetwork.lastDay': main.query(networkRef, z.strictObject({ nowMs: z.int(), spans: daySpans }), ['operator']),
  'ownNetwork.saveFile': main.action(networkRef, savedFile),
  /** These two channels start and stop one group of validators. The other groups keep running. */
  'ownNetwork.startGroup': main.task(groupRef, done, { cancellable: false }),
  'ownNetwork.stopGroup': main.task(groupRef, done, { cancellable: false }),
  /** Shows a save dialog and writes the logs of the network's services, with identifying data redacted. */
  'ownNetwork.saveLogs': main.action(networkRef, savedFile),
  'ownNetwork.file': main.query(networkRef, networkFileView, ['operator']),

  /** Creates and starts a company's node, which founds or joins a network later. */
  'ownNetwork.createNode': main.task(z.strictObject({ name, host, ...nodePorts }), networkRef, { cancellable: false }),
  /**
   * Turns an authority, or a network that was created here, into a node. Only a network's sole authority can choose a name.
   * With `staysAlone`, the node can serve the network without a second company.
   */
  'ownNetwork.becomeNode': main.task(
    networkRef.extend({ name: name.exactOptional(), ...nodePorts, staysAlone: z.boolean().exactOptional() }),
    done,
    { cancellable: false },
  ),

  /**
   * Creates and starts only an authority (a company's key service), for a network whose companies do not run their services together as
   * nodes.
   */
  'ownNetwork.createAuthority': main.task(z.strictObject({ name, host, port }), networkRef, { cancellable: false }),
  /** Sets the URL of the node from which the authority reads the chain, and restarts the authority. */
  'ownNetwork.setNode': main.action(networkRef.extend({ url: line(300).nullable() }), done),

  // Running a validator in an existing network
  'validator.list': main.query(nothing, z.array(joinedValidatorView).max(100), ['operator']),
  /**
   * Creates and starts a validator.
   * A new validator starts syncing the chain at once, but votes only after the network's operator has added it.
   */
  'validator.join': main.task(
    z.strictObject({
      network: z.union([z.strictObject({ file: fileToken }), z.strictObject({ own: localId })]),
      /** Name or address under which the other validators reach this machine. */
      host: line(255).trim().min(1),
    }),
    z.strictObject({ validatorId: localId, listed: listedValidatorView }),
  ),
  /**
   * Waits until the validator has synced the chain up to block `height`.
   * Returns the URL at which programs on this computer can reach the validator.
   */
  'validator.follow': main.task(z.strictObject({ validatorId: localId, height: z.int().min(0) }), z.strictObject({ url: line(300) })),
  'validator.start': main.task(validatorRef, done, { cancellable: false }),
  'validator.stop': main.task(validatorRef, done, { cancellable: false }),
  /** Stops the validator and deletes its folder, including its keys. */
  'validator.remove': main.task(validatorRef, done, { cancellable: false }),
  /** Shows a save dialog and writes the file that the operator needs in order to add the validator. */
  'validator.saveFile': main.action(validatorRef, savedFile),
  /** For each network, the ids of this computer's running recoveries of lost votes, and the companies that they wait for. */
  'validator.recoveries': main.query(
    nothing,
    z.array(z.strictObject({ networkName: line(80), ids: z.array(z.uuid()), companies: localizedText.nullable() })),
    [],
  ),
  'validator.stopWaiting': main.action(z.strictObject({ ids: z.array(z.uuid()).max(4096) }), done),
} as const;

export type ChannelName = keyof typeof contract;
export type RequestOf<Name extends ChannelName> = z.infer<(typeof contract)[Name]['request']>;
export type ResponseOf<Name extends ChannelName> = z.infer<(typeof contract)[Name]['response']>;

/** The events that the main process sends to the main window. */
export const events = {
  /** The response of `app.get` or `app.links` has changed. */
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
  /** The user has clicked a notification. The window shows its item once `profile` is active. The operator's items have no profile. */
  'app.show': z.strictObject({ about: aboutView, profile: localId.nullable() }),
  /** The user has opened an invitation link. The window asks the user before it follows the link. */
  'app.invited': invitationView,
  /** The user has chosen a page in the Help menu. `page` is the page's path in the project. */
  'app.help': z.strictObject({ page: z.string().max(80).optional() }),
  /** The user has chosen "Verify evidence" in the menu. Unlike the commands below, it also works on the welcome screen. */
  'app.verifyEvidence': nothing,
  /** A menu command for the window to run. The commands from `home` to `activity` each open a screen. */
  'app.command': z.strictObject({
    command: z.enum([
      'palette',
      'settings',
      'tasks',
      'import',
      'back',
      'forward',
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

const phraseText = z.string().max(400);
/** The question that the secret window shows. When the window opens, it requests this question from the main process. */
export const secretPurpose = z.discriminatedUnion('kind', [
  /** Shows a new recovery phrase, then asks for the three words at the positions in `confirm`. */
  z.strictObject({
    kind: z.literal('new-phrase'),
    phrase: phraseText,
    confirm: z.array(z.int().min(0).max(23)).length(3),
    isStandalone: z.boolean().optional(),
  }),
  z.strictObject({ kind: z.literal('show-phrase'), phrase: phraseText }),
  z.strictObject({ kind: z.literal('enter-phrase') }),
  z.strictObject({ kind: z.literal('rehearse-phrase') }),
  z.strictObject({ kind: z.literal('unlock'), offersRecovery: z.boolean() }),
  z.strictObject({ kind: z.literal('new-passphrase'), reason: z.enum(['no-keychain', 'wanted']) }),
  z.strictObject({ kind: z.literal('backup-passphrase'), fresh: z.boolean() }),
  z.strictObject({ kind: z.literal('gateway-passphrase') }),
  z.strictObject({ kind: z.literal('machine-password'), user: line(256), address: line(4096) }),
  z.strictObject({ kind: z.literal('webhook-url') }),
  /** `user` is the access key's id, and `address` is the endpoint. */
  z.strictObject({ kind: z.literal('bucket-secret'), user: line(1024), address: line(4096) }),
  z.strictObject({ kind: z.literal('aws-profile'), table: line(1100), address: line(4096) }),
]);
export type SecretPurpose = z.infer<typeof secretPurpose>;

/** The channels of the secret window. The main process handles them itself. */
export const secretContract = {
  'secret.purpose': mainEvenLocked.query(nothing, z.strictObject({ purpose: secretPurpose, language: settingsView.shape.language }), []),
  /** Submits the typed text, or null to cancel. If the returned `problem` is null, the main process closes the window. */
  'secret.give': mainEvenLocked.action(
    z.strictObject({ text: z.string().max(1024).nullable(), sessionToken: z.string().max(sessionTokenLengthMax).optional() }),
    z.strictObject({ problem: localizedText.nullable() }),
  ),
} as const;
