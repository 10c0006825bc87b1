/**
 * Handles the window's calls that verify or compare evidence files, with which an auditor checks a trade offline.
 * The files are untrusted, so the separate data process reads them. Verifying needs no profile and no key.
 */
import { join } from 'node:path';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import type { ComparisonView, EvidenceView } from '../../../core/program/operations/evidence.ts';
import type { RequestOf } from '../../ipc-contract.ts';
import type { MainPorts } from '../main-ports.ts';
import { readNetworkText } from '../networks/network-files.ts';
import type { Profiles } from '../profiles/profiles.ts';
import type { Dialogs } from '../windows/dialogs.ts';
import type { MainHandlers } from './call-routing.ts';
import type { ChosenFiles } from './file-tokens.ts';

interface EvidenceParts extends MainPorts {
  readonly files: ChosenFiles;
  readonly dialogs: Dialogs;
  readonly profiles: Profiles;
  readonly networkText: (token: string) => Promise<string>;
}

export function evidenceHandlers({ files, dialogs, services, profiles, networkText, appFolders }: EvidenceParts): MainHandlers {
  const ownNetworkText = () => readNetworkText(join(appFolders.profile(profiles.activeId()), 'network.json'));
  async function check<View>(name: string, { file, network, acceptLarge }: RequestOf<'evidence.verify'>, context: CallContext, more = {}) {
    const networkFile = await (network === undefined ? ownNetworkText() : networkText(network));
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
