/** Runs one role of a company's node, with the code of `vouchsafe node up`. */
import { launchSchema } from '../../core/services/node-runtime/roles/context.ts';
import { startRole } from '../../core/services/node-runtime/roles/role.ts';
import { serviceLog } from './service-log.ts';
import { runService } from './service-process.ts';

runService(async (_, surroundings) => {
  const launch = launchSchema.parse(await surroundings.main.call('launch', {}));
  const { services, stop } = await startRole(launch, serviceLog(surroundings, launch.role === 'authority'));
  const handlers = {
    /** `index` is the number of a storage node's home. */
    status: async ({ index }: { readonly index: number }) => ({
      storage: (await services.get(`proxy-${index}`)?.storage?.()) ?? null,
    }),
  };
  return { handlers, peerHandlers: handlers, stop };
});
