/**
 * Handles the window's calls that verify an evidence file, with which an auditor checks a trade offline.
 * The file is untrusted, so the separate data process reads it. Verifying needs no profile and no key.
 */
import { join } from 'node:path';
import type { EvidenceView } from '../../../core/program/operations/evidence.ts';
import type { RequestOf } from '../../ipc-contract.ts';
import type { MainPorts } from '../main-ports.ts';
import { readNetworkText } from '../networks/network-files.ts';
import type { Profiles } from '../profiles/profiles.ts';
import type { Dialogs } from '../windows/dialogs.ts';
import type { CallContext, MainHandlers } from './call-routing.ts';
import type { ChosenFiles } from './file-tokens.ts';

interface EvidenceParts extends MainPorts {
  readonly files: ChosenFiles;
  readonly dialogs: Dialogs;
  readonly profiles: Profiles;
  readonly networkText: (token: string) => Promise<string>;
}

export function evidenceHandlers({ files, dialogs, services, profiles, networkText, appFolders }: EvidenceParts): MainHandlers {
  const ownNetworkText = () => readNetworkText(join(appFolders.profile(profiles.activeId()), 'network.json'));
  async function verify({ file, network, acceptLarge }: RequestOf<'evidence.verify'>, context: CallContext, saveData?: object) {
    const networkFile = await (network === undefined ? ownNetworkText() : networkText(network));
    const request = { path: files.get(file).path, networkFile, saveData, acceptLarge };
    return services.call<EvidenceView>(await profiles.dataService(), 'evidence.verify', request, context);
  }
  return {
    'evidence.verify': (request, context) => verify(request, context),
    'evidence.export': async ({ format, ...request }, context) => {
      const path = await dialogs.askWhereToSave(`table.${format.replace(/-.*/, '')}`);
      if (path !== null) await verify(request, context, { path, format, replaces: true });
      return { path };
    },
  };
}
