/**
 * Adds health monitoring to an authority, one company's key service. The module reports whether the authority is ready to work, and posts
 * changes in the network's health findings to the operator's webhook. The process that manages the company's services cannot post them,
 * because it knows the passphrase and therefore talks to no other machine.
 */
import { statfs } from 'node:fs/promises';
import type { FastifyInstance } from 'fastify';
import { z } from 'zod';
import { isAppError } from '../../base/app-error.ts';
import { addReadinessRoute, probeDisk, type Reporter, ROOM_BYTES_MIN } from '../../platform/monitoring/readiness.ts';
import { Webhook } from '../../platform/monitoring/webhook.ts';
import { webhookChange } from '../../platform/operations/webhook.ts';
import { singleDocument } from '../../platform/rules/documents/documents.ts';
import { failureLog } from '../../platform/scheduler/service-scheduler.ts';
import { announcedFinding, CHECK_MS, FindingChanges } from '../health/finding-changes.ts';
import { healthAtAuthority } from '../health/network-health.ts';
import type { AuthorityContext } from './context.ts';
import { addReachRoute } from './reach.ts';

const documentShape = z.strictObject({ version: z.literal(1), announced: z.array(announcedFinding) });
const findingsDocument = singleDocument('announced-findings', documentShape);

export function addHealth(app: FastifyInstance, context: AuthorityContext, reporter: Reporter): void {
  const { home, documents, clock, scheduler, followed, operatorRoutes } = context;
  // Readiness depends on the disk, because the authority stores the nonce of every signed request.
  addReadinessRoute(app, reporter, {
    disk: () => statfs(home).then(({ bavail, bsize }) => bavail * bsize >= ROOM_BYTES_MIN),
    unwritable: probeDisk(home, scheduler, context.log),
  });
  addReachRoute(app, context);

  const onFault = (error: unknown) =>
    failureLog(context.log, isAppError(error, 'WEBHOOK_REFUSED') ? 'health-not-posted' : 'health-not-saved')(error);
  const webhook = new Webhook({ documents, clock, scheduler, sender: () => senderOf(context), onFault });
  let tracked: FindingChanges | undefined;
  const check = async (signal: AbortSignal) => {
    if ((await webhook.view()).host === null) return null;
    tracked ??= new FindingChanges((await documents.load(findingsDocument).catch(onFault))?.announced);
    const { findings } = await healthAtAuthority(home, followed.network, clock);
    signal.throwIfAborted();
    const changes = tracked.after(findings);
    await webhook.post(changes);
    if (changes.length > 0) await documents.save(findingsDocument, { version: 1, announced: tracked.announced }).catch(onFault);
    return CHECK_MS;
  };
  const checking = scheduler.repeat('health-not-checked', CHECK_MS, check);

  operatorRoutes.get('/v3/webhook', () => webhook.view());
  operatorRoutes.post('/v3/webhook', webhookChange, async (change) => {
    const view = await webhook.change(change);
    if (change.action !== 'set') return view;
    // Forget which findings were announced, so that the new webhook receives all current ones.
    await checking.mutex(async () => {
      tracked = new FindingChanges();
      await documents.remove(findingsDocument);
    });
    checking.wake();
    return view;
  });
}

function senderOf({ followed: { network }, keys }: AuthorityContext): string {
  const company = network.authorities?.members.find(({ account }) => account === keys.account.address)?.name ?? network.name;
  return company === network.name ? company : `${company} in ${network.name}`;
}
