/** Turns the operator's request for a ceremony into a plan, and approves it. */
import { poll } from '../../../adapters/system/polling.ts';
import { AppError } from '../../../base/app-error.ts';
import { toHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { deadlineAfter } from '../../../sharing/authorities/approvals.ts';
import { type CeremonyRequest, type CeremonyResponse, namesOf } from '../../../sharing/nodes/ceremony.ts';
import { effectsOf, withAccount } from '../../../sharing/nodes/plan-effects.ts';
import { proposerOf } from '../../../sharing/nodes/plan-words.ts';
import { ceremonyExists, ceremonyPlanned, nodesTooOld } from '../../ceremony/errors.ts';
import type { AuthorityContext } from '../context.ts';
import { verifiedState } from '../plans/state.ts';
import { type PlanStore, progressOf } from '../plans/store.ts';
import type { CeremonyParts } from './driver.ts';
import { openCeremonies, runningCeremony } from './plans.ts';
import type { NodeReports } from './reports.ts';

/** A host needs a moment to discard a ceremony that was just given up. */
const discarding = { everyMs: 1000, forMs: 6000 };

/** A repeated request returns the same plan. @throws AppError `CEREMONY_*`, `PLAN_*`, `CHAIN_*` */
export async function proposeCeremony(
  context: AuthorityContext,
  parts: CeremonyParts,
  request: CeremonyRequest,
): Promise<CeremonyResponse> {
  const { keys, clock, random } = context;
  const { store, host, reports } = parts;
  const { powers, again, isUploaded } = request;
  const open = runningCeremony(context, store) ?? openCeremonies(store)[0];
  if (open !== undefined) {
    const onlyWatches = powers === null && store.isApproved(open);
    if (!onlyWatches && powers?.sha256 !== open.effects.plan.ceremony?.powers?.sha256) throw ceremonyPlanned(proposerOf(open.effects));
    await store.approve(open);
    return { progress: progressOf(open) };
  }
  if (!again && hasHeldCeremony(context, store)) return { progress: null };
  const effects = effectsOf({
    version: 1,
    start: await verifiedState(context),
    proposer: keys.account.address,
    cards: [],
    leaving: [],
    renewsShares: false,
    ceremony: { powers, nonce: toHex(random.bytes(16)) },
    until: deadlineAfter(clock.nowMs() / 1000),
  });
  await requireReady(reports);
  if (powers !== null && !isUploaded) return { progress: null, token: host.turn.take('operator') };
  if (powers !== null) await host.takeUploads('operator', [powers]);
  const stored = await store.add(effects);
  await store.approve(stored);
  return { progress: progressOf(stored) };
}

/** Whether all present companies took part in a finished ceremony. */
function hasHeldCeremony({ followed }: AuthorityContext, store: PlanStore): boolean {
  const held = store.all().findLast(({ record }) => record.plan.ceremony !== undefined && record.ending === 'done');
  const companies = followed.network.authorities?.members ?? [];
  return held !== undefined && companies.every(({ account }) => withAccount(held.effects.authorities, account) !== undefined);
}

/** Refuses a ceremony that could not begin. */
async function requireReady(reports: NodeReports): Promise<void> {
  let host: string | undefined;
  await poll(async () => {
    const nodes = await reports.ask(null);
    const old = nodes.filter(({ isTooOld }) => isTooOld);
    if (old.length > 0) throw nodesTooOld(namesOf(old));
    const failure = nodes.find(({ report }) => report === undefined)?.failure;
    if (failure !== undefined)
      throw new AppError('CEREMONY_NODES_MISSING', {
        what: failure,
        consequence: 'Nothing was proposed.',
        remedy: 'A ceremony needs the node of every company. Try again when all of them are running.',
      });
    host = nodes.find(({ report }) => report?.hosted)?.name;
    return host === undefined ? 'ready' : undefined;
  }, discarding);
  if (host !== undefined) throw ceremonyExists(say`${host} hosts a ceremony.`);
}
