/**
 * Assembles the desktop app's main process at start-up. It creates the window, the menu, the tray icon, the lock (which blocks access to
 * the keys until the user unlocks the app) and the managers of profiles, networks and service processes, and connects them. A profile is
 * one member's keys and data. Its vault is the process that holds those keys, and its delegate is the process that collects, sells and buys
 * machine readings in the background.
 */
import { isAbsolute } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { app, dialog, nativeTheme, powerMonitor, powerSaveBlocker } from 'electron';
import { assert } from '../../core/base/assert.ts';
import { english, type LocalizedText, say } from '../../core/base/sentence.ts';
import { viewOfError } from '../../core/platform/hosting/link.ts';
import type { AboutView, ErrorView } from '../../core/platform/operations/shapes.ts';
import { chosenLanguage, inLanguage } from '../language.ts';
import { CallRouting, type RoutingPorts, unhandled } from './calls/call-routing.ts';
import { askDelegate } from './calls/delegate-calls.ts';
import { ChosenFiles } from './calls/file-tokens.ts';
import { mainHandlers } from './calls/main-handlers.ts';
import { QueueSender } from './calls/queue-sender.ts';
import type { WindowCalls } from './calls/router.ts';
import { askBothHomes, concernsBothHomes } from './calls/sale-calls.ts';
import { type UserFolders, userFolders } from './folders.ts';
import { Backups } from './installation/backups.ts';
import { Installation } from './installation/installation.ts';
import { openInstallationFile } from './installation/installation-file.ts';
import { clearUnfinished } from './installation/unfinished-folders.ts';
import { endWithServices, quitIfConfirmed } from './lifecycle/quit.ts';
import { consequencesOfQuitting, type Running } from './lifecycle/quit-consequences.ts';
import { updateLoginEntry } from './lifecycle/start-at-login.ts';
import { Updates } from './lifecycle/updates.ts';
import { readLink } from './links/deep-links.ts';
import { Invitations } from './links/invitations.ts';
import { PendingLinks } from './links/pending-links.ts';
import { SavedInvitations } from './links/saved-invitations.ts';
import { AutoLock, hasLockedHint } from './lock/auto-lock.ts';
import { passphraseSealing, systemKeychain } from './lock/keychain.ts';
import { Lock } from './lock/lock.ts';
import { leaveProofs, stopAfterProofs, takeBackProofs } from './lock/locked-proofs.ts';
import { countUnsafePurchases, stopAfterPurchases } from './lock/locked-purchases.ts';
import { askUntilValid } from './lock/phrase-checks.ts';
import { Recovery } from './lock/recovery.ts';
import { JoinedValidators } from './networks/joined-validators.ts';
import { networkOf, readChosenText } from './networks/network-files.ts';
import { Networks } from './networks/networks.ts';
import { runningNodes } from './networks/node-services.ts';
import { watchNetworks } from './networks/unattended.ts';
import { Copies } from './profiles/copies.ts';
import { Delegates } from './profiles/delegates.ts';
import { Profiles } from './profiles/profiles.ts';
import { forgetUnfinishedSample } from './profiles/sample.ts';
import { Collecting } from './services/running-work.ts';
import { createEventDispatcher } from './services/service-events.ts';
import { utilityProcesses } from './services/service-forks.ts';
import { ServiceLogs } from './services/service-logs.ts';
import { askOnce } from './services/short-lived-service.ts';
import { Services } from './services/supervisor.ts';
import { Tasks } from './services/tasks.ts';
import { Dialogs } from './windows/dialogs.ts';
import { setMenu } from './windows/menu.ts';
import { showNotice } from './windows/notifications.ts';
import { SecretWindow } from './windows/secret-window.ts';
import { showTray } from './windows/tray.ts';
import type { WindowFrame } from './windows/window-frame.ts';
import { MainWindow } from './windows/windows.ts';

/** The calls that main.ts makes to the running app. */
export interface RunningApp {
  readonly calls: WindowCalls;
  followLink(link: string): void;
  showWindow(): void;
}

/** Assembles the app and shows it in `frame`, which is a window that is already open. */
export function startApp(frame: WindowFrame): RunningApp {
  const parts = createComponents(frame);
  const { window, translate, installation, lock, log, services, collecting, warn } = parts;
  const quit = () => void listRunningWork(parts).then((running) => quitIfConfirmed(consequencesOfQuitting(running), translate));
  const logFailure = (error: unknown) => log(`locking failed: ${english(viewOfError(error).what)}`);
  const lockNow = () => void lock.lock().catch(logFailure);
  new AutoLock({
    idleSeconds: () => powerMonitor.getSystemIdleTime(),
    isScreenLocked: async () => powerMonitor.getSystemIdleState(1) === 'locked' || (await hasLockedHint()),
    minutes: () => installation.state.settings.autoLockMinutes,
    lock: lockNow,
  }).watch(powerMonitor);
  const updateMenu = setMenu({
    translate,
    command: (command) => window.showWith('app.command', { command }),
    help: (page) => window.showWith('app.help', { page }),
    verifyEvidence: () => window.showWith('app.verifyEvidence', {}),
    lock: lockNow,
    quit,
  });
  parts.tray.update = showTray({
    translate,
    isUnlocked: () => lock.state === 'unlocked',
    collecting: () => collecting.view,
    waitingUpdate: () => parts.updates.waitingVersion,
    open: () => window.show(),
    lock: lockNow,
    quit,
  });
  endWithServices(services);
  parts.updates.watch(() => installation.state.settings.updates, log);
  app.on('activate', () => window.show());
  clearInterruptedWork(parts);
  if (installation.state.settings.startAtLogin)
    updateLoginEntry().catch((error: unknown) => log(`updating the start at login failed: ${english(viewOfError(error).what)}`));
  continueUnattended(parts);
  watchNetworks({ ...parts, notify: (notice) => showNotice(parts.notices, null, notice) });

  return {
    calls: createWindowCalls(parts, updateMenu),
    followLink: (link) => void followLinkOrFile(parts, link).catch(warn),
    showWindow: () => window.show(),
  };
}

/** Opens a `vouchsafe:` link, or the invitation at a path. The window asks the user before anything happens. */
async function followLinkOrFile({ window, links, invitations }: AppComponents, link: string): Promise<void> {
  const target = isAbsolute(link) ? null : readLink(link, []);
  window.show();
  if (target === null) await invitations.open(link);
  else if ('invitation' in target) window.notify('app.invited', target.invitation);
  else await links.add('link', link);
}

/**
 * Creates the long-lived objects of the main process.
 * They depend on each other, so some callbacks refer to objects that are created further down.
 */
function createComponents(frame: WindowFrame) {
  const userData = app.getPath('userData');
  const appFolders = userFolders(userData);
  const { store, unreadable } = openInstallationFile(userData);
  const language = () => chosenLanguage(installation.state.settings.language, app.getPreferredSystemLanguages());
  const translate = (message: LocalizedText) => inLanguage(message, language());
  const window = new MainWindow(frame, userData, translate);
  const tray = { update: (): void => undefined };
  const changed = () => {
    window.notify('app.changed', {});
    tray.update();
    collecting.update();
  };
  const installation = new Installation(store, changed);
  nativeTheme.themeSource = installation.state.settings.theme;
  window.show();

  const { logs, log, services, tasks } = openServices(window, appFolders, changed);
  const shared = { services, installation, appFolders, log };
  const files = new ChosenFiles();
  const networkText = (token: string) => files.text(token, readChosenText);
  const secretWindow = new SecretWindow(() => window.window, language);
  const ask: SecretWindow['ask'] = (purpose, accept) => secretWindow.ask(purpose, accept);
  const openNotice = (profile: string | null, about: AboutView) => {
    if (profile !== null && installation.state.activeProfile !== profile) installation.update({ activeProfile: profile });
    window.showWith('app.show', { about, profile });
  };
  const notices = { translate, isWanted: () => installation.state.settings.notifications, open: openNotice };
  const collecting: Collecting = new Collecting({
    ...shared,
    power: powerSaveBlocker,
    onFailing: (profile) =>
      showNotice(notices, profile, {
        about: { kind: 'membership', id: profile, side: 'owner' },
        title: say`Sources, feeds or subscriptions have stopped`,
        body: say`Their background service has failed. Open Vouchsafe to start it again.`,
      }),
  });
  const onEvent = (service: string, event: string, value: unknown): void => {
    dispatch(service, event, value);
    invitations.hear(service, value);
  };
  const dispatch = createEventDispatcher({
    ...shared,
    tasks,
    window,
    notices,
    onCollecting: (profile, report) => {
      collecting.note(profile, report);
      changed();
    },
    onWaiting: (profile, report) => {
      try {
        collecting.noteVault(profile, report);
      } catch (error) {
        log(`the lock screen's numbers were not saved: ${viewOfError(error).code}`);
      }
    },
    onSalesDue: (profile, ids) => void queueSender.send(profile, ids),
    isLocked: () => lock.state === 'locked',
  });

  const unlocked = () => {
    void networks.startWanted();
    void validators.startWanted();
    void profiles
      .startVaults()
      .then(() => delegates.startAll())
      .then(() => copies.reconcileAll());
  };
  const recovery = new Recovery({ installation, appFolders, ask, openSpare: (request) => askOnce('unseal', 'openSpare', request) });
  const delegateHooks = { stopDelegates: () => delegates.stopAll(), endConnections: () => delegates.endConnections() };
  const lock = newLock({ installation, services, tasks, files, secretWindow, log, changed, unlocked, ...delegateHooks });
  const key = () => lock.key();
  const serviceKey = () => lock.serviceKey();
  const networks = new Networks({
    ...shared,
    changed: () => window.notify('app.changed', {}),
    key,
    serviceKey,
    onEvent,
    onUpgraded: (id) => void profiles.reopenThoseOn(id),
  });
  const validators = new JoinedValidators({ ...shared, serviceKey, onEvent, networks, networkText });
  const warn = (error: unknown) => showWarning(viewOfError(error), translate);
  const stopDelegate = (profile: string) => delegates.stop(profile);
  const profiles = new Profiles({ ...shared, networks, key, ask, onEvent, networkText, warn, stopDelegate });
  const beforeReplacing = (profile: string) => copies.deleteAll(profile);
  const delegates: Delegates = new Delegates({ ...shared, profiles, key: serviceKey, onEvent, beforeReplacing });
  const copies: Copies = new Copies({ services, installation, profiles, delegates, log });
  const vaultOf = (profile: string) => profiles.startVault(profile);
  const queueSender: QueueSender = new QueueSender({ ask: services.call.bind(services), vaultOf, delegates, copies, log }, tasks);
  const dialogs = new Dialogs(window);
  const links = new PendingLinks(userData, { keychain: systemKeychain, changed, log });
  const invitations = new Invitations({ ...shared, links, profiles, delegates });
  const askWhereToSave = (defaultPath: string) => dialogs.askWhereToSave(defaultPath);
  const backups = new Backups({ ...shared, networks, profiles, delegates, copies, key, ask, askWhereToSave });
  return {
    ...shared,
    window,
    translate,
    tray,
    notices,
    warn,
    setAside: unreadable,
    logs,
    tasks,
    files,
    networkText,
    links,
    invitations,
    lock,
    recovery,
    networks,
    validators,
    profiles,
    delegates,
    copies,
    collecting,
    backups,
    dialogs,
    updates: new Updates(changed, warn),
    askSecret: ask,
  };
}
type AppComponents = ReturnType<typeof createComponents>;

/** Routes the window's calls to the main process or to a service. */
function createWindowCalls(parts: AppComponents, languageChanged: () => void): WindowCalls {
  const { window, services, profiles, networks, files, dialogs, lock, log, tasks } = parts;
  const handlers = mainHandlers({ ...parts, languageChanged });
  assert(unhandled(handlers).length === 0, 'main must have a handler for each of its channels');
  const saved = new SavedInvitations(parts);
  const homes = { delegates: parts.delegates, copies: parts.copies, saved, vaultOf: (id: string) => profiles.startVault(id) };
  const ports: RoutingPorts = {
    ask: (service, method, value, context) => services.call(service, method, value, context),
    requireUnlocked: () => void lock.key(),
    isFirstStart: () => lock.state === 'first-start',
    serviceFor: (kind) => (kind === 'vault' ? profiles.vault() : profiles.dataService()),
    operatorOf: (networkId) => networks.operatorOf(networkId),
    askDelegate: (name, request, context) =>
      askDelegate({ ...ports, ...homes, askSecret: parts.askSecret }, profiles.activeId(), { name, request }, context),
    askBothHomes: (name, request, context) =>
      concernsBothHomes(name) ? askBothHomes({ ...ports, ...homes }, profiles.activeId(), name, request, context) : undefined,
    async afterNewVersion() {
      if (parts.delegates.has(profiles.activeId())) await parts.copies.reconcile(profiles.activeId());
    },
    askWebhookUrl: () => askUntilValid(parts.askSecret, { kind: 'webhook-url' }, () => null),
    fileOf: (token) => files.get(token),
    askWhereToSave: (defaultPath) => dialogs.askWhereToSave(defaultPath),
    askForFolder: () => dialogs.askForFolder(),
    log,
  };
  const routing = new CallRouting(handlers, ports, tasks);
  return { page: 'index', window: () => window.window, perform: (channel, value, id) => routing.perform(id, channel, value) };
}

/** Creates the logs, the task list, and the supervisor that manages the service processes. */
function openServices(window: MainWindow, appFolders: UserFolders, changed: () => void) {
  const logs = new ServiceLogs();
  const handlers = { ...utilityProcesses.handlers, runningNodes: () => runningNodes(services, appFolders) };
  const services: Services = new Services({ ...utilityProcesses, handlers }, logs, () => {
    window.notify('services.changed', {});
    // The answer of `app.get` includes the state of each network, and that state depends on the network's services.
    changed();
  });
  const tasks = new Tasks({
    changed: () => window.notify('tasks.changed', {}),
    progress: (id, progress) => window.notify('task.progress', { id, progress }),
  });
  return { logs, log: (line: string) => logs.add('main', line), services, tasks };
}

/** Creates the lock, with the hooks that stop and resume services. */
function newLock(parts: {
  readonly installation: Installation;
  readonly services: Services;
  readonly tasks: Tasks;
  readonly files: ChosenFiles;
  readonly secretWindow: SecretWindow;
  log(line: string): void;
  changed(): void;
  unlocked(): void;
  stopDelegates(): Promise<void>;
  endConnections(): Promise<void>;
}): Lock {
  const { installation, services, tasks, files, secretWindow, log, changed, unlocked } = parts;
  const stopVaults = async () => {
    const keepsProving = installation.state.settings.proveWhileLocked && (await leaveProofs(parts));
    await services.stopKinds(['vault', ...(keepsProving ? [] : (['data', 'prover'] as const))]);
    if (keepsProving) void stopAfterProofs(parts, () => lock.state === 'locked');
    tasks.forgetEnded();
  };
  const lock: Lock = new Lock(installation, {
    system: systemKeychain,
    sealing: passphraseSealing,
    ask: (purpose, accept) => secretWindow.ask(purpose, accept),
    unlocked: () => {
      services.resume('LOCKED');
      void takeBackProofs(parts).then(unlocked);
    },
    dismiss: () => secretWindow.dismiss(),
    locking: async () => {
      tasks.cancelOfMain();
      // If the delegates keep running while the app is locked, do not wait for them to close their connections, because a delegate may be
      // busy or still starting.
      if (installation.state.settings.keepRunning) void parts.endConnections();
      const ports = { services, lock, wait: setTimeout, log };
      await Promise.all([
        services.stopKinds(['operator']),
        stopAfterPurchases(ports, 'vault', stopVaults),
        installation.state.settings.keepRunning || stopAfterPurchases(ports, 'delegate', parts.stopDelegates),
      ]);
      files.clear();
      tasks.forgetEnded();
    },
    leaving: () =>
      parts
        .stopDelegates()
        .then(() => services.stopKinds(['vault', 'data', 'prover', 'scheduler', 'proxy', 'pkg', 'validator', 'front', 'manager'])),
    changed,
    wait: (ms) => setTimeout(ms),
  });
  return lock;
}

/**
 * At start-up, starts the services that may run while the app is locked, if the user has enabled that.
 * A failure is only logged, because the lock screen shows which work is waiting.
 */
function continueUnattended({ lock, networks, validators, delegates, installation, log }: AppComponents): void {
  lock
    .startUnattended(() =>
      Promise.all([networks.startWanted(), validators.startWanted(), installation.state.settings.keepRunning && delegates.startAll()]),
    )
    .catch((error: unknown) => log(`the unattended start failed: ${english(viewOfError(error).what)}`));
}

/** Collects what would stop if the app quit now, for the dialog that asks the user to confirm. */
async function listRunningWork({ networks, services, collecting, lock }: AppComponents): Promise<Running> {
  const isShared = async (id: string) => {
    const { nodes, authorities } = (await networkOf(await networks.networkFile(id))).network;
    return (nodes?.length ?? 0) > 1 || (authorities?.members.length ?? 0) > 1;
  };
  const running = networks.views().filter(({ stage, state }) => stage === 'ready' && state !== 'stopped');
  return {
    collecting: collecting.view,
    lock: lock.state,
    unsafePurchases: await countUnsafePurchases(services, ['vault', 'delegate'], 2000),
    // An unreadable network file must not prevent quitting.
    // Such a network counts as not shared with other companies, which gives the more serious warning.
    networks: await Promise.all(running.map(async ({ id, name }) => ({ name, isShared: await isShared(id).catch(() => false) }))),
    validators: services.views().filter(({ kind, belongsTo, state }) => kind === 'validator' && belongsTo === null && state === 'running')
      .length,
  };
}

/** Removes the unfinished folders that the previous run of the app left behind. */
function clearInterruptedWork({ installation, appFolders, backups, log, setAside }: AppComponents): void {
  const logFailure = (error: unknown) => log(`cleaning up interrupted work failed: ${english(viewOfError(error).what)}`);
  backups.clearInterrupted().catch(logFailure);
  // Skip the remaining clean-up if the installation file was unreadable and has been renamed.
  // Without that file, leftover folders cannot be distinguished from folders in use.
  if (setAside !== null) return;
  forgetUnfinishedSample({ installation, appFolders });
  for (const folder of ['profiles', 'networks', 'validators'] as const)
    clearUnfinished(
      appFolders[folder],
      installation.state[folder].map(({ id }) => id),
    ).catch(logFailure);
}

let isWarningOpen = false;

/** Shows an error in a message box, unless such a box is already open. */
function showWarning({ code, what, consequence, remedy }: ErrorView, translate: (message: LocalizedText) => string): void {
  if (isWarningOpen) return;
  isWarningOpen = true;
  const box = {
    type: 'warning',
    title: 'Vouchsafe',
    message: translate(what),
    detail: `${translate(consequence)} ${translate(remedy)}\n\n${code}`,
  } as const;
  void dialog.showMessageBox(box).finally(() => {
    isWarningOpen = false;
  });
}
