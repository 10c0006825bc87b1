/** Implements `vouchsafe service install` and `uninstall`. Neither writes to the home, and both can be repeated after an interruption. */
import { existsSync } from 'node:fs';
import { userInfo } from 'node:os';
import { AppError } from '../../base/app-error.ts';
import { poll } from '../../platform/system/polling.ts';
import type { ServiceFolder } from '../../program/system-service/service-folder.ts';
import { STOP_SECONDS } from '../../program/system-service/service-manager.ts';
import { lockOf } from '../homes/unlock.ts';
import { addResult, print, printMessage, warn } from '../output/output.ts';
import { type Account, asAccount, findServiceOwner } from './account.ts';
import { identifyHome } from './home-check.ts';
import { type InstallOptions, planInstall } from './install-plan.ts';
import { status } from './status.ts';
import { locateService, manager, printSteps, refuseLink, requireAdministrator, runProgram, runSteps, stepFailed } from './system.ts';

const POLL_MS = 250;
const START_MS = 180_000;

const theftWarnings = {
  member:
    'A thief of this computer or its disk gets your recovery phrase, and with it your membership, your coins and all your data. To risk less, run a delegate here.',
  delegate:
    "A thief of this computer or its disk gets this delegate's coins, data and passwords for machines, and can act as it until you end it. The thief gets no recovery phrase.",
  node: "A thief of this computer or its disk gets all of the node's keys, and can act as your company in the network.",
};

export async function install(options: InstallOptions): Promise<void> {
  const { account, folder, definition, settings } = await planInstall(options);
  const { name, command } = definition;
  if (/\d+\.\d+\.\d+/.test(command[0]))
    warn(`The service depends on ${command[0]}. If you replace that version, install the service again.`);
  if (options.dryRun) {
    const steps = [...manager.createFolder(definition), ...manager.stop(name), ...manager.start(definition)];
    addResult('service install', { name, home: settings.home, steps });
    printSteps(steps);
    print(`Would write ${folder.passphraseFile} and ${folder.settingsFile}, which only ${account.username} can read.`);
    return;
  }

  requireAdministrator();
  const { passphrase } = await lockOf(options);
  const kind = await asAccount(account, () => identifyHome(settings.home, passphrase));
  // Check again, because the question for the passphrase may have been open for long.
  refuseLink(settings.home, folder);
  await runSteps(manager.createFolder(definition));
  await asAccount(account, () => folder.save({ ...settings, kind }, passphrase));
  printMessage(`The passphrase is stored in ${folder.passphraseFile}.`, theftWarnings[kind]);
  await stop(name, account, folder);
  await runSteps(manager.start(definition));
  await asAccount(account, () => waitUntilReady(folder));
  await status(settings);
}

export async function uninstall(options: { readonly home: string; readonly dryRun?: true }): Promise<void> {
  const { home, name, folder } = locateService(options.home);
  const isLink = folder.isLink();
  const hasFolder = !isLink && existsSync(folder.path);
  const wasInstalled = hasFolder || isLink || runProgram(manager.enabledCheck(name)).failure === null;
  addResult('service uninstall', { name, home, wasInstalled });
  if (!wasInstalled) return print(`No service is installed for ${home}.`);
  if (isLink) warn(`${folder.path} is a link to another place. The files there stay, so delete a passphrase among them yourself.`);
  if (options.dryRun) {
    const steps = [...manager.stop(name), ...manager.remove(name)];
    addResult('service uninstall', { steps });
    printSteps(steps);
    if (!isLink) print(`Would delete the passphrase, the settings and the log in ${folder.path}.`);
    return;
  }

  const account = hasFolder ? findServiceOwner(folder.path) : userInfo();
  requireAdministrator();
  await stop(name, account, folder);
  await asAccount(account, () => folder.empty());
  await runSteps(manager.remove(name));
  print(`${isLink ? 'The service is' : 'The service and its stored passphrase are'} removed. Your data stays in ${home}.`);
}

async function stop(name: string, account: Account, folder: ServiceFolder): Promise<void> {
  await runSteps(manager.stop(name));
  if (folder.isLink()) return;
  await asAccount(account, async () => {
    const isUnlocked = async () => !folder.isLocked() || undefined;
    const hasStopped = await poll(isUnlocked, { everyMs: POLL_MS, forMs: STOP_SECONDS * 1000, awaited: 'the service to stop' });
    if (!hasStopped) throw stepFailed(`The service has not stopped within ${STOP_SECONDS} seconds.`);
    await folder.clearState();
  });
}

async function waitUntilReady(folder: ServiceFolder): Promise<void> {
  const readOutcome = async () => {
    const state = await folder.readState();
    return state?.isReady || state?.failure ? state : undefined;
  };
  const outcome = await poll(readOutcome, { everyMs: POLL_MS, forMs: START_MS, awaited: 'the service to start' });
  if (outcome?.isReady) return;
  throw new AppError('SYSTEM_SERVICE_NOT_STARTED', {
    what: `The service is installed, but has not started. ${outcome?.failure?.what ?? `It was not ready after ${START_MS / 1000} seconds.`}`,
    consequence: 'The system keeps trying to start it. Your data was not changed.',
    remedy: `${outcome?.failure?.remedy ?? `Read ${folder.logFile}, or the system's log if that file is missing.`} Then check \`vouchsafe service status\`.`,
  });
}
