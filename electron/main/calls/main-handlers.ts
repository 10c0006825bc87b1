/**
 * Implements the window's calls that Electron's main process handles itself, instead of passing them to a service process. They concern
 * settings, invitations, the lock, profiles, files, and the networks and validators on this computer. ipc-contract.ts describes each call.
 */

import { join } from 'node:path';
import { app, clipboard, nativeTheme } from 'electron';
import { AppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import { archiveEndings, dataEndings } from '../../../core/dataset/import/formats/file-names.ts';
import { readTemplate } from '../../../core/features/feeds/rules/template.ts';
import type { FleetSummaryView } from '../../../core/features/fleets/operations/fleets.ts';
import { readOwnTemplate } from '../../../core/features/fleets/rules/own-template.ts';
import { INVITATION_EXTENSION } from '../../../core/features/listings/rules/invitation.ts';
import type { SubscriptionView } from '../../../core/features/subscriptions/operations/subscriptions.ts';
import { endSchedule, scheduleView } from '../../../core/network/company/backup-schedule.ts';
import { recoveriesIn, stopWaiting } from '../../../core/network/validator/stop-waiting.ts';
import { confirmClock, jumpedDaysIn } from '../../../core/platform/hosting/clock-jumps.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import { NETWORK_INVITATION_EXTENSION } from '../../../core/platform/rules/membership/admission.ts';
import { diagnosticsText, logsText } from '../../../core/platform/system/diagnostics.ts';
import type { ComparisonView, EvidenceView } from '../../../core/program/operations/evidence.ts';
import { statementCsv } from '../../../core/program/operations/statement-file.ts';
import { statementPage } from '../../../core/program/operations/statement-page.ts';
import type { WatchedFolderView } from '../../../core/trade/operations/datasets.ts';
import type { RequestOf } from '../../ipc-contract.ts';
import { chosenLanguage, decimalMarkOf } from '../../language.ts';
import type { AppView, SettingsView } from '../../views.ts';
import { sampleFile } from '../folders.ts';
import type { Backups } from '../installation/backups.ts';
import { earlierInstallations, goBackTo } from '../installation/earlier-installations.ts';
import { setStartAtLogin, startsAtLogin } from '../lifecycle/start-at-login.ts';
import { type Updates, updatesItself } from '../lifecycle/updates.ts';
import { inviteAll } from '../links/customer-invitations.ts';
import { readLink } from '../links/deep-links.ts';
import type { Invitations } from '../links/invitations.ts';
import type { PendingLinks } from '../links/pending-links.ts';
import { networkCodesOf } from '../links/saved-invitations.ts';
import { keychainBackend, systemKeychain } from '../lock/keychain.ts';
import type { Lock } from '../lock/lock.ts';
import type { Recovery } from '../lock/recovery.ts';
import type { MainPorts } from '../main-ports.ts';
import type { JoinedValidators } from '../networks/joined-validators.ts';
import { readNetworkText, viewOfNetworkFile, viewOfValidatorFile } from '../networks/network-files.ts';
import type { Networks } from '../networks/networks.ts';
import { lastDayOf } from '../networks/unattended.ts';
import type { Delegates } from '../profiles/delegates.ts';
import { Drafts } from '../profiles/drafts.ts';
import { addGateway, type GatewayPorts } from '../profiles/gateways.ts';
import { type Profiles, proverId } from '../profiles/profiles.ts';
import { trySample } from '../profiles/sample.ts';
import { addSampleFleet } from '../profiles/sample-fleet.ts';
import { startSampleMachine } from '../profiles/sample-market.ts';
import type { Collecting } from '../services/running-work.ts';
import { formatLogLine, type ServiceLogs } from '../services/service-logs.ts';
import { askOnce } from '../services/short-lived-service.ts';
import type { Tasks } from '../services/tasks.ts';
import { describeTrial } from '../trial.ts';
import type { Dialogs } from '../windows/dialogs.ts';
import { pdfOf } from '../windows/pdf.ts';
import type { MainWindow } from '../windows/windows.ts';
import type { MainHandlers } from './call-routing.ts';
import type { ChosenFiles } from './file-tokens.ts';

interface HandlerParts extends Omit<GatewayPorts, 'services'>, MainPorts {
  readonly window: MainWindow;
  readonly logs: ServiceLogs;
  readonly tasks: Tasks;
  readonly files: ChosenFiles;
  readonly links: PendingLinks;
  readonly invitations: Invitations;
  readonly lock: Lock;
  readonly recovery: Recovery;
  readonly networks: Networks;
  readonly validators: JoinedValidators;
  readonly profiles: Profiles;
  readonly delegates: Delegates;
  readonly collecting: Collecting;
  readonly backups: Backups;
  readonly dialogs: Dialogs;
  readonly updates: Updates;
  /** Reads a network file or validator file that the user chose. The window refers to a chosen file by a token instead of its path. */
  readonly networkText: (token: string) => Promise<string>;
  readonly languageChanged: () => void;
  /**
   * If the installation file is unreadable at startup, the app renames it.
   * This field holds the file's new name, or null if the file was not renamed.
   */
  readonly setAside: string | null;
}

const fileFilters: Record<RequestOf<'file.choose'>['kind'], Electron.FileFilter[]> = {
  data: [
    { name: 'CSV, Excel, Parquet, JSON, ZIP, gzip', extensions: [...dataEndings, ...archiveEndings] },
    { name: '*', extensions: ['*'] },
  ],
  network: [{ name: 'Vouchsafe', extensions: ['json', INVITATION_EXTENSION, NETWORK_INVITATION_EXTENSION] }],
  invitation: [
    { name: 'Vouchsafe', extensions: [INVITATION_EXTENSION, NETWORK_INVITATION_EXTENSION] },
    { name: '*', extensions: ['*'] },
  ],
  validator: [{ name: 'JSON', extensions: ['json'] }],
  template: [{ name: 'JSON', extensions: ['json'] }],
  list: [{ name: 'CSV', extensions: ['csv', 'tsv', 'txt'] }],
  pem: [
    { name: 'PEM', extensions: ['pem', 'crt', 'cer', 'der', 'key'] },
    { name: '*', extensions: ['*'] },
  ],
  evidence: [{ name: 'ZIP', extensions: ['zip'] }],
  powers: [{ name: 'Powers of Tau', extensions: ['ptau'] }],
  backup: [{ name: 'Vouchsafe', extensions: ['vouchsafe-backup'] }],
};

export function mainHandlers(parts: HandlerParts): MainHandlers {
  return {
    ...appHandlers(parts),
    ...clockHandlers(parts),
    ...recoveryHandlers(parts),
    ...draftHandlers(parts),
    ...linkHandlers(parts),
    ...lockHandlers(parts),
    ...profileHandlers(parts),
    ...fileHandlers(parts),
    ...evidenceHandlers(parts),
    ...networkHandlers(parts),
    ...unattendedHandlers(parts),
    ...validatorHandlers(parts),
  };
}

function draftHandlers({ installation, appFolders, lock, files, log }: HandlerParts): MainHandlers {
  const exists = (id: string | null) => id === null || installation.state.profiles.some((profile) => profile.id === id);
  const folderOf = (id: string | null) => (exists(id) ? appFolders.drafts(id) : undefined);
  const drafts = new Drafts({ folderOf, key: () => lock.key(), files, version: app.getVersion(), log });
  return {
    'draft.list': ({ profileId }) => drafts.list(profileId),
    'draft.save': ({ profileId, key, text }) => drafts.save(profileId, key, text),
  };
}

function appHandlers(parts: HandlerParts): MainHandlers {
  const { window, installation, services, logs, lock, tasks, dialogs, languageChanged } = parts;
  return {
    'app.get': () => {
      window.pageIsThere();
      return buildAppView(parts);
    },
    'app.settings': async (change) => {
      if (change.startAtLogin !== undefined) await setStartAtLogin(change.startAtLogin);
      const settings = { ...installation.state.settings, ...withoutUndefined(change) };
      installation.update({ settings });
      nativeTheme.themeSource = settings.theme;
      if (change.language !== undefined) languageChanged();
      if (change.keepRunning === false && lock.state === 'locked') await parts.delegates.stopAll();
      return buildAppView(parts);
    },
    'app.services': () => services.views(),
    'app.prover': () => services.call(proverId, 'engine', {}),
    'app.restartService': ({ id }) => services.restart(id),
    'app.logs': ({ service }) => logs.lines(service),
    // Tasks contain the names of the user's files, so they are hidden while the app is locked.
    'app.tasks': () => (lock.state === 'locked' ? [] : tasks.views()),
    'app.cancelTask': ({ id }) => tasks.cancel(id),
    'app.copy': ({ text }) => clipboard.writeText(text),
    'app.diagnostics': () => dialogs.save('vouchsafe-diagnostics.json', () => diagnosticsText(diagnosticsInput(parts))),
    'app.checkForUpdate': () => parts.updates.check(),
    'app.restartAndUpdate': () => parts.updates.restart(),
  };
}

/** Handles the calls about `vouchsafe:` links and invitation files that the user has opened or wants to save. */
function linkHandlers(parts: HandlerParts): MainHandlers {
  const { links, invitations, installation, profiles, files, lock, dialogs } = parts;
  return {
    'app.links': async () => {
      const waiting = Object.groupBy(lock.state === 'locked' ? [] : await links.all(), ({ kind }) => kind);
      const { link = [], invitation = [], 'network-invitation': networkLinks = [], 'fleet-invitation': fleetLinks = [] } = waiting;
      const { activeProfile } = installation.state;
      const roles = activeProfile === null ? [] : installation.profile(activeProfile).roles;
      return {
        links: link.flatMap(({ id, text }) => {
          const target = readLink(text, roles);
          return 'invitation' in target ? [] : { id, target };
        }),
        invitations: await Promise.all(invitation.map((each) => invitations.shareViewOf(each))),
        networkInvitations: await Promise.all(networkLinks.map((each) => invitations.viewOf(each))),
        fleetInvitations: await Promise.all(fleetLinks.map((each) => invitations.fleetViewOf(each))),
      };
    },
    'app.discardLink': async ({ id }) => {
      if (lock.state !== 'locked') await links.remove(id);
    },
    'link.openFile': ({ file }) => invitations.open(files.get(file).path),
    'link.networkFile': async ({ id }) => files.addText('network.json', await invitations.networkFile(id)),
    'link.accept': ({ id, profileId }) => invitations.accept(id, profileId),
    'link.compareCode': ({ id, code }) => invitations.compareCode(id, code),
    'link.supply': ({ id, profileId }) => invitations.supply(id, profileId),
    'link.admit': ({ id }) => invitations.admit(id, profiles.activeId()),
    'link.checkMachine': async ({ file, ...machine }) =>
      invitations.checkMachine(profiles.activeId(), await files.text(file, readNetworkText), machine),
    'link.addMachine': async ({ file, ...machine }) =>
      invitations.addMachine(profiles.activeId(), await files.text(file, readNetworkText), machine),
    'link.handOver': () => invitations.handOver(profiles.activeId()),
    'link.saveForGateway': async (request) => {
      const text = await invitations.signedForGateway(profiles.activeId(), request);
      return dialogs.save(`gateway.${NETWORK_INVITATION_EXTENSION}`, () => text);
    },
    'customer.inviteAll': (request, context) => inviteAll(parts, profiles.activeId(), request, context),
  };
}

function lockHandlers(parts: HandlerParts): MainHandlers {
  const { lock, recovery, dialogs } = parts;
  return {
    'lock.begin': async ({ withPassphrase }) => {
      await lock.begin(withPassphrase);
      return buildAppView(parts);
    },
    'lock.lock': () => lock.lock(),
    'lock.unlock': async () => {
      await lock.unlock();
      return buildAppView(parts);
    },
    'lock.ways': async () => ({ ...recovery.ways(), startOver: await lock.mayStartOver() }),
    'lock.recover': async ({ from }) => {
      if (from === 'phrase') await lock.recover(() => recovery.byPhrase());
      else {
        const [file] = await dialogs.chooseFiles(fileFilters.backup, false);
        if (file !== undefined) await lock.recover(() => recovery.byBackup(file));
      }
      return buildAppView(parts);
    },
    'lock.startOver': async () => ({ keptAs: await lock.startOver() }),
    'lock.earlier': () => earlierInstallations(app.getPath('userData')),
    'lock.goBack': ({ atMs }) => goBackTo(app.getPath('userData'), atMs, lock),
    'lock.changePassphrase': async () => ({ changed: await lock.changePassphrase() }),
    'lock.removePassphrase': async () => ({ changed: await lock.removePassphrase() }),
  };
}

function profileHandlers(parts: HandlerParts): MainHandlers {
  const { installation, services, networks, profiles, appFolders, backups, files } = parts;
  return {
    'profile.create': ({ network, ...newcomer }, context) =>
      'invitation' in network ? parts.invitations.join(network.invitation, newcomer, context) : profiles.create(newcomer, network, context),
    'profile.createStandalone': ({ name }) => profiles.createStandalone(name),
    'profile.restore': ({ file }, context) => profiles.restore(file, context),
    'profile.replaceDelegate': () => parts.delegates.replace(profiles.activeId()),
    'profile.addRole': ({ role }, context) => profiles.addRole(role, context),
    'profile.addGateway': (request) => addGateway(parts, request),
    'profile.switch': async ({ profileId }) => {
      await profiles.switch(profileId);
      return buildAppView(parts);
    },
    'profile.rename': ({ profileId, name }) => {
      installation.profile(profileId);
      installation.updateProfile(profileId, { name });
      return buildAppView(parts);
    },
    'network.file': async () => viewOfNetworkFile(await ownNetworkText(parts)),
    'share.networkCodes': ({ shareId }) => networkCodesOf(installation, shareId),
    'profile.showPhrase': () => profiles.showPhrase(),
    'profile.rehearsePhrase': async () => ({ correct: await profiles.rehearsePhrase() }),
    'profile.trySample': (_, context) => trySample({ services, installation, networks, profiles, appFolders }, context),
    'profile.addSampleFleet': (_, context) => addSampleFleet(parts, context),
    'profile.startSampleMachine': (_, context) => startSampleMachine(parts, context),
    'backup.save': (request, context) => backups.save(request, context),
    'backup.restore': ({ file }, context) => backups.restore(files.get(file).path, context),
  };
}

function fileHandlers(parts: HandlerParts): MainHandlers {
  const { files, dialogs, networkText, services, profiles, delegates } = parts;
  const deliveryDestinations = async (profile: string) => {
    if (!delegates.has(profile)) return [];
    const delegate = await delegates.of(profile);
    const subscriptions = await services.call<SubscriptionView[]>(delegate, 'subscription.list', { withoutFleets: true });
    const fleets = await services.call<FleetSummaryView[]>(delegate, 'fleet.list', {});
    return [...subscriptions, ...fleets].map(({ into }) => into);
  };
  return {
    'file.choose': async ({ kind }) => {
      const paths = await dialogs.chooseFiles(fileFilters[kind], kind === 'data');
      return Promise.all(paths.map((path) => files.add(path)));
    },
    'file.dropped': ({ path }) => files.add(path),
    'file.saveStatement': ({ format, statement }) =>
      dialogs.save(`${statement.title.replaceAll(/[^\p{L}\p{N} _-]/gu, '')}.${format}`, () => {
        const text = format === 'csv' ? statementCsv(statement) : statementPage(statement);
        return format === 'pdf' ? pdfOf(text) : text;
      }),
    'file.show': async ({ path }) => {
      await dialogs.showInFolder(path, async () =>
        parts.installation.state.activeProfile === null ? [] : deliveryDestinations(profiles.activeId()),
      );
    },
    'file.savePicture': ({ name, png }) =>
      dialogs.save(`${name.replaceAll(/[^\p{L}\p{N} _-]/gu, '_')}.png`, () => Buffer.from(png, 'base64')),
    'file.sample': () => files.add(sampleFile),
    'file.watched': async ({ name }) => {
      const watched = await services.call<WatchedFolderView>(await profiles.vault(), 'watch.get', {});
      if (watched.folder !== null && watched.files.some((file) => file.name === name)) return files.add(join(watched.folder.path, name));
      throw new AppError('FILE_MISSING', {
        what: say`The watched folder has no file ${name}.`,
        consequence: 'Nothing was imported.',
        remedy: 'Choose it again.',
      });
    },
    'file.readNetwork': async ({ file }) => viewOfNetworkFile(await networkText(file)),
    'file.testNetwork': async ({ file }) => askOnce('connection-test', 'test', await networkText(file)),
    'file.readTemplate': async ({ file, isOwn }) => (isOwn ? readOwnTemplate : readTemplate)(await networkText(file)),
    'file.readValidator': async ({ file }) => viewOfValidatorFile(await networkText(file)),
  };
}

function networkHandlers(parts: HandlerParts): MainHandlers {
  const { networks, profiles, logs, backups, dialogs, files } = parts;
  const pathsOf = (tls: RequestOf<'ownNetwork.host'>['tls']) =>
    tls && { tls: { certificate: files.get(tls.certificate).path, privateKey: files.get(tls.privateKey).path } };
  return {
    'ownNetwork.host': async ({ tls, ...node }, context) => ({ networkId: await networks.host({ ...node, ...pathsOf(tls) }, context) }),
    'ownNetwork.create': async ({ tls, ...plan }, context) => ({ networkId: await networks.create({ ...plan, ...pathsOf(tls) }, context) }),
    'ownNetwork.createNode': async (node) => ({ networkId: await networks.createNode(node) }),
    'ownNetwork.becomeNode': ({ networkId, ...node }) => networks.becomeNode(networkId, node),
    'ownNetwork.createAuthority': async (plan) => ({ networkId: await networks.createAuthority(plan) }),
    'ownNetwork.setNode': ({ networkId, url }) => networks.setNode(networkId, url),
    'ownNetwork.file': async ({ networkId }) => viewOfNetworkFile(await networks.networkFile(networkId)),
    'ownNetwork.start': ({ networkId }, context) => networks.start(networkId, context),
    'ownNetwork.stop': ({ networkId }) => networks.stop(networkId),
    'ownNetwork.remove': ({ networkId }) => profiles.removeWithNetwork(networkId),
    'ownNetwork.startGroup': ({ networkId, group }) => networks.startGroup(networkId, group),
    'ownNetwork.stopGroup': ({ networkId, group }) => networks.stopGroup(networkId, group),
    'ownNetwork.saveLogs': ({ networkId }) => {
      const own = new Set(networks.servicesOf(networkId));
      const lines = () => logs.lines().filter(({ service }) => own.has(service));
      return dialogs.save('vouchsafe-network.log', () => logsText(lines().map(formatLogLine)));
    },
    'ownNetwork.saveBackup': ({ networkId }, context) => backups.saveNetwork(networkId, context),
    'ownNetwork.saveFile': ({ networkId }) =>
      dialogs.save(`${networks.nameOf(networkId).replaceAll(/[^\p{L}\p{N} _-]/gu, '')}.json`, () => networks.networkFile(networkId), 0o644),
  };
}

/** Handles the calls about a hosted network's scheduled backups, and about its downtime during the last day. */
function unattendedHandlers({ networks, backups, dialogs }: HandlerParts): MainHandlers {
  return {
    'ownNetwork.schedule': ({ networkId }) => scheduleView(networks.homeOf(networkId), Date.now()),
    'ownNetwork.setSchedule': (request) => backups.schedule(request, () => dialogs.askForFolder()),
    'ownNetwork.endSchedule': async ({ networkId }) => {
      await endSchedule(networks.homeOf(networkId));
      await networks.followSchedule(networkId);
    },
    'ownNetwork.lastDay': async ({ networkId }) => ({ spans: await lastDayOf(networks.homeOf(networkId)), nowMs: Date.now() }),
  };
}

function validatorHandlers({ validators, dialogs }: HandlerParts): MainHandlers {
  return {
    'validator.list': () => validators.views(),
    'validator.join': (request, context) => validators.join(request, context),
    'validator.follow': (request, context) => validators.follow(request, context),
    'validator.start': ({ validatorId }) => validators.start(validatorId),
    'validator.stop': ({ validatorId }) => validators.stop(validatorId),
    'validator.remove': ({ validatorId }) => validators.remove(validatorId),
    'validator.saveFile': async ({ validatorId }) => {
      const text = await validators.file(validatorId);
      return dialogs.save('validator.json', () => text, 0o644);
    },
  };
}

async function buildAppView({ installation, lock, networks, collecting, updates, setAside }: HandlerParts): Promise<AppView> {
  const { backend, available } = await systemKeychain();
  const startAtLogin = installation.state.settings.startAtLogin && (await startsAtLogin());
  const { keychain, profiles: known, activeProfile, settings } = installation.state;
  return {
    version: app.getVersion(),
    platform: process.platform,
    updatesItself: updatesItself(),
    waitingUpdate: updates.waitingVersion,
    systemLanguage: chosenLanguage('system', app.getPreferredSystemLanguages()),
    decimalMark: decimalMarkOf(app.getSystemLocale()),
    hasSandbox: !app.commandLine.hasSwitch('no-sandbox'),
    trial: describeTrial(),
    lock: lock.state,
    keychain: { mode: keychain.mode, backend, available },
    profiles: known.map(({ lastBackupAtMs: _, sampleMachine, ...profile }) => ({
      ...profile,
      ...(sampleMachine === 'wanted' && { canStartSampleMachine: true }),
    })),
    activeProfile,
    networks: networks.views(),
    hasValidators: installation.state.validators.length > 0,
    settings: { ...settings, startAtLogin },
    collecting: collecting.view,
    lastBackupAtMs: known.find(({ id }) => id === activeProfile)?.lastBackupAtMs ?? null,
    setAside,
  };
}

function diagnosticsInput({ installation, services, logs }: HandlerParts) {
  const { keychain, profiles: known, networks: own, settings } = installation.state;
  return {
    versions: { vouchsafe: app.getVersion(), ...(process.versions as Record<string, string>) },
    packaged: app.isPackaged,
    keychain: { mode: keychain.mode, backend: keychainBackend() },
    settings,
    services: services.views(),
    profiles: known.length,
    networks: own.length,
    logs: logs.lines().map(formatLogLine),
  };
}

function withoutUndefined(change: RequestOf<'app.settings'>): Partial<SettingsView> {
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
}

/**
 * Handles the window's calls about a jump of the system clock.
 * Each profile, network and validator detects such a jump in its own folder, but the user should have to confirm the new date only once.
 * So these handlers report the largest jump, and confirm the clock in all folders.
 */
function clockHandlers({ installation, appFolders }: HandlerParts): MainHandlers {
  const folders = () => {
    const { profiles, networks, validators } = installation.state;
    return [
      ...profiles.map(({ id }) => appFolders.profile(id)),
      ...networks.map(({ id }) => appFolders.network(id)),
      ...validators.map(({ id }) => appFolders.validator(id)),
    ];
  };
  return {
    'clock.show': async () => {
      const days = await Promise.all(folders().map((folder) => jumpedDaysIn(folder, { onlySeen: true })));
      return { jumpedDays: Math.max(0, ...days) };
    },
    'clock.confirm': async () => {
      for (const folder of folders()) await confirmClock(folder);
    },
  };
}

/** Handles the window's calls about this computer's validators that wait for other companies, because they recover lost votes. */
function recoveryHandlers({ installation, appFolders }: HandlerParts): MainHandlers {
  /** The operator decides for each network separately. A hosted network includes the validators that were added to it here. */
  const networks = () => {
    const { networks: hosted, validators } = installation.state;
    const added = (id: string) => validators.filter(({ networkId }) => networkId === id).map((each) => appFolders.validator(each.id));
    const joined = validators.filter(({ networkId }) => !hosted.some(({ id }) => id === networkId));
    return [
      ...hosted.map(({ id, name }) => ({ networkName: name, folders: [appFolders.network(id), ...added(id)] as const })),
      ...joined.map(({ id, networkName }) => ({ networkName, folders: [appFolders.validator(id)] as const })),
    ];
  };
  return {
    'validator.recoveries': async () => {
      const all = await Promise.all(
        networks().map(async ({ networkName, folders }) => ({ networkName, ...(await recoveriesIn(folders)) })),
      );
      return all.filter(({ ids }) => ids.length > 0);
    },
    'validator.stopWaiting': async ({ ids }) => {
      const folders = networks().flatMap((network) => network.folders);
      await stopWaiting(folders, ids);
    },
  };
}

/**
 * Handles the window's calls that verify or compare evidence files, with which an auditor checks a trade offline.
 * The files are untrusted, so the separate data process reads them. Verifying needs no profile and no key.
 */
function evidenceHandlers(parts: HandlerParts): MainHandlers {
  const { files, dialogs, services, profiles, networkText } = parts;
  async function check<View>(name: string, { file, network, acceptLarge }: RequestOf<'evidence.verify'>, context: CallContext, more = {}) {
    const networkFile = await (network === undefined ? ownNetworkText(parts) : networkText(network));
    const request = { path: files.get(file).path, networkFile, acceptLarge, ...more };
    return services.call<View>(await profiles.dataService(), name, request, context);
  }
  return {
    'evidence.verify': (request, context) => check<EvidenceView>('evidence.verify', request, context),
    'evidence.compare': (request, context) =>
      check<ComparisonView>('evidence.compare', request, context, { otherPath: files.get(request.otherFile).path }),
    'evidence.export': async ({ format, ...request }, context) => {
      const path = await dialogs.askWhereToSave(`table.${format.replace(/-.*/, '')}`);
      if (path !== null) await check('evidence.verify', request, context, { saveData: { path, format, replaces: true } });
      return { path };
    },
  };
}

function ownNetworkText({ appFolders, profiles }: HandlerParts): Promise<string> {
  return readNetworkText(join(appFolders.profile(profiles.activeId()), 'network.json'));
}
