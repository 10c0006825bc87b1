/** Adds a gateway: a delegate whose home the user moves to another computer. Its passphrase goes from the secret window to the vault. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { app } from 'electron';
import { writeFileAtomically } from '../../../core/adapters/system/atomic-file.ts';
import { utf8 } from '../../../core/base/bytes.ts';
import { type LocalizedText, say } from '../../../core/base/sentence.ts';
import { gatewayCommands } from '../../../core/operations/delegates.ts';
import type { RequestOf, ResponseOf } from '../../ipc-contract.ts';
import type { Lock } from '../lock/lock.ts';
import { passphraseProblem } from '../lock/phrase-checks.ts';
import { viewOfNetworkFile } from '../networks/network-files.ts';
import type { Services } from '../services/supervisor.ts';
import type { Dialogs } from '../windows/dialogs.ts';
import type { SecretWindow } from '../windows/secret-window.ts';
import type { Profiles } from './profiles.ts';

export interface GatewayPorts {
  readonly services: Pick<Services, 'call'>;
  readonly profiles: Pick<Profiles, 'vault'>;
  readonly dialogs: Pick<Dialogs, 'askWhereToSave'>;
  readonly lock: Pick<Lock, 'isPassphrase'>;
  readonly askSecret: SecretWindow['ask'];
  words(message: LocalizedText): string;
}

export async function addGateway(ports: GatewayPorts, request: RequestOf<'profile.addGateway'>): Promise<ResponseOf<'profile.addGateway'>> {
  const { services, profiles, dialogs, words } = ports;
  const vault = await profiles.vault();
  const home = await dialogs.askWhereToSave(request.name.replaceAll(/[^\p{L}\p{N}_-]/gu, '-'));
  if (home === null) return null;
  const passphrase = await newPassphrase(ports);
  if (passphrase === null) return null;
  await services.call(vault, 'addGateway', { ...request, home, passphrase });
  const paragraphs = [
    words(
      say`Move this folder to the gateway, and keep no copy. The gateway needs Node 24, and the release's .tgz file beside the folder.`,
    ),
    words(say`Run these commands inside the folder. Vouchsafe asks for the gateway's passphrase.`),
    gatewayCommands(app.getVersion()).join('\n'),
    words(say`Then add sources and feeds in a second terminal. "On a gateway" in the manual shows how.`),
  ];
  await writeFileAtomically(join(home, 'README.txt'), utf8(`${paragraphs.join('\n\n')}\n`));
  const { reach } = await viewOfNetworkFile(await readFile(join(home, 'network.json'), 'utf8'));
  return { path: home, isLocalNetwork: reach === null };
}

/** An unattended computer keeps its passphrase in a file, so that passphrase must not unlock the app. */
async function newPassphrase({ askSecret, lock }: GatewayPorts): Promise<string | null> {
  let passphrase: string | null = null;
  const isGiven = await askSecret({ kind: 'gateway-passphrase' }, async (text) => {
    const problem = await passphraseProblem(text);
    if (problem !== null) return problem;
    if (await lock.isPassphrase(text))
      return say`This passphrase unlocks Vouchsafe. Choose another, because a thief of the gateway may find it.`;
    passphrase = text;
    return null;
  });
  return isGiven ? passphrase : null;
}
