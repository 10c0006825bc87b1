/**
 * Runs an authority (one company's key service) that has not joined a network yet, called a newcomer.
 * This reduced service can take part in founding a network, or accept an invitation to an existing one.
 * When the authority joins a network, the service stores that network's file.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { utf8 } from '../../base/bytes.ts';
import type { RunningService } from '../../platform/http/server/http-service.ts';
import type { AuthorityInfo } from '../../platform/rules/authorities/address.ts';
import { type AuthorityCard, readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { Approvals } from './approvals.ts';
import { addChanges, POLL_MS } from './changes/routes.ts';
import { addFirstFile, recordedFirstFile } from './first-file.ts';
import { FoundingDriver } from './founding/driver.ts';
import { Founder } from './founding/founder.ts';
import { planDecision } from './plans/policy.ts';
import { addNewcomerPlans } from './plans/routes.ts';
import { PlanStore } from './plans/store.ts';
import { type ServerConfig, startAuthorityServer } from './server.ts';

/** Starts the service. When it calls `onJoined`, the caller must stop it and start the regular authority service. */
export function startNewcomer(config: ServerConfig, card: AuthorityCard, onJoined: () => void): Promise<RunningService> {
  return startAuthorityServer(config, async (app, base) => {
    const joinNetwork = async (file: string): Promise<void> => {
      const { name, serial, pkg } = readNetworkFile(file).network;
      const company = join(base.home, '..');
      // The first founder must not write `network.json` to its company folder here, because that file marks the founding as complete.
      // `createNetwork` or the node's manager writes the file later.
      const isFirstFounder = serial === 1 && pkg.url === card.url;
      if (!isFirstFounder && existsSync(join(company, 'operator'))) await writeFileAtomically(join(company, 'network.json'), utf8(file));
      await writeFileAtomically(join(base.home, 'network.json'), utf8(file));
      base.log({ event: 'network-joined', data: { name } });
      onJoined();
    };
    const approvals = new Approvals(base);
    approvals.addRoutes();
    const founder = new Founder(base, approvals);
    founder.addRoutes(app);
    const { checkFounding } = founder;
    const plans = await PlanStore.open(base, approvals);
    const changes = addChanges(app, base, { card, approvals, onJoined: joinNetwork, checkFounding, planDecision: planDecision(plans) });
    addFirstFile(app, base, changes, checkFounding);
    const driver = new FoundingDriver(base, { founder, approvals, changes });
    driver.addRoutes(app);
    app.get('/v3/info', async (): Promise<AuthorityInfo> => ({ version: 3, card, network: null }));

    addNewcomerPlans(app, base, plans);
    base.scheduler.repeat('founding-not-followed', POLL_MS, async () => {
      const file = await recordedFirstFile(base);
      if (file !== undefined) await joinNetwork(file);
    });
    return [driver, changes];
  });
}
