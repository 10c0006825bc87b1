/** Finds out whether a folder can run as a service. The checks only read, so they work while the folder is in use. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isNode } from '../../network/company/node-folder.ts';
import { HomeStore, sealedHomeKey } from '../../platform/home/home-store.ts';
import { spareKeyFile } from '../../platform/home/spare-key-file.ts';
import { readIdentityOutline } from '../../platform/member/home/home-format.ts';
import { notAParticipant } from '../../platform/member/home/person-home.ts';
import type { ServiceSettings } from '../../program/system-service/service-folder.ts';
import { refusal } from './refusal.ts';

/** Only the app writes spare keys. */
const isOfApp = (home: string) => existsSync(join(home, spareKeyFile('backup')));
const lockedHome = (home: string) => (isNode(home) ? join(home, 'operator') : home);

/** Looks only at the names of files. @throws AppError `SYSTEM_SERVICE_APP_PROFILE`, `SYSTEM_SERVICE_UNSUPPORTED` */
export function refuseUnsuitable(home: string): void {
  if (isOfApp(home) || (basename(home) === 'delegate' && isOfApp(dirname(home))))
    throw refusal(
      'SYSTEM_SERVICE_APP_PROFILE',
      `${home} belongs to a profile of the app, which only the app can open.`,
      'In the app, choose "Set up a gateway" on the page of your fleet, or "Add a gateway" in the settings. Then install the service for the folder of that gateway.',
    );
  if (isOfApp(join(home, 'operator')))
    throw refusal(
      'SYSTEM_SERVICE_APP_PROFILE',
      `${home} is a network of the app, which only the app can open.`,
      'Stop the network in the app, and back it up. Restore it with `vouchsafe backup restore`, and install the service for the new folder.',
    );
  if (!isNode(home) && existsSync(join(home, 'operator')))
    throw refusal(
      'SYSTEM_SERVICE_UNSUPPORTED',
      `${home} holds a network of single services, and not a node.`,
      'Turn it into a node with `vouchsafe node up --found --no-start`, and repeat the command.',
    );
}

/** @throws AppError `HOME_MISSING`, `HOME_UNREADABLE` */
export async function requireHome(home: string): Promise<void> {
  await sealedHomeKey(lockedHome(home));
}

/** Checks the passphrase, and returns what the home is. @throws AppError `SEALED_WRONG_PASSPHRASE`, `HOME_NOT_A_PARTICIPANT` */
export async function identifyHome(home: string, passphrase: string): Promise<ServiceSettings['kind']> {
  await using store = await HomeStore.openToRead(lockedHome(home), { passphrase });
  if (isNode(home)) return 'node';
  const identity = await readIdentityOutline(store);
  if (identity === null) throw notAParticipant();
  return identity.delegate === undefined ? 'member' : 'delegate';
}
