/**
 * Handles an operator's request to hold a ceremony, in which all companies' nodes together make new proving keys. It checks that every node
 * is ready, and stores a plan, which is the proposal that all companies must approve. The request counts as this company's own approval.
 */

import { AppError } from '../../../base/app-error.ts';
import { toHex } from '../../../base/bytes.ts';
import { say } from '../../../base/sentence.ts';
import { ceremonyExists, ceremonyPlanned } from '../../../platform/ceremony/errors.ts';
import { deadlineAfter } from '../../../platform/rules/authorities/approvals.ts';
import { poll } from '../../../platform/system/polling.ts';
import type { CeremonyRequest, CeremonyResponse } from '../../rules/nodes/ceremony.ts';
import { effectsOf, withAccount } from '../../rules/nodes/plan-effects.ts';
import { proposerOf } from '../../rules/nodes/plan-text.ts';
import type { AuthorityContext } from '../context.ts';
import { verifiedState } from '../plans/state.ts';
import { type PlanStore, progressOf } from '../plans/store.ts';
import type { CeremonyParts } from './driver.ts';
import { openCeremonies, runningCeremony } from './plans.ts';
import type { NodeReports } from './reports.ts';

/** How long we poll until no node hosts a ceremony. A host needs a moment to discard one that was just given up. */
const discarding = { everyMs: 1000, forMs: 6000 };

/**
 * Proposes a ceremony, or approves the one that is already proposed, so a repeated request returns the same plan.
 * If the public file `powers` is not uploaded yet, returns a token for the upload instead.
 * @throws AppError `CEREMONY_*`, `PLAN_*`, `CHAIN_*`
 */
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

/** Throws if the ceremony could not begin, because a node is unreachable or already hosts a ceremony. */
async function requireReady(reports: NodeReports): Promise<void> {
  let host: string | undefined;
  await poll(async () => {
    const nodes = await reports.ask(null);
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
