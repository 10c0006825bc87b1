/** Handles the window's calls about this computer's validators that wait for other companies, because they recover lost votes. */
import { recoveriesIn, stopWaiting } from '../../../core/network/validator/stop-waiting.ts';
import type { UserFolders } from '../folders.ts';
import type { Installation } from '../installation/installation.ts';
import type { MainHandlers } from './call-routing.ts';

export function recoveryHandlers({ installation, appFolders }: { installation: Installation; appFolders: UserFolders }): MainHandlers {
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
