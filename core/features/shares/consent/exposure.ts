/**
 * Warns an owner who would weaken a sealed share by also uploading the same readings without a seal. A sealed share gives data to one
 * partner with end-to-end encryption, whereas the network's operator can read all other uploads (docs/spec/shares.md, "The same
 * readings, unsealed"). The checks compare footprints, which describe the columns and times that some data covers. An outlet is any way in
 * which the owner sends readings out.
 */
import { AppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';
import type { MemberContext } from '../../../platform/member/work/member-context.ts';
import { lineageOf } from '../../../trade/datasets/lineage.ts';
import type { PartPlanner } from '../../../trade/owner/policy.ts';
import type { DatasetWork } from '../../../trade/rules/datasets/dataset-record.ts';
import type { Footprint } from '../../../trade/rules/overlap.ts';
import { namesWithReadings } from '../../listings/rules/seals/exposure.ts';
import type { ShareView } from '../operations/shares.ts';
import { queuedSeals } from '../queue/records.ts';
import { footprintComparer, hasSeals, isNotYetUploaded, profileOutlets } from './outlets.ts';

const NAMES_SHOWN = 5;

function listOf(names: readonly string[]): string {
  return [...names.slice(0, NAMES_SHOWN).map((name) => `"${name}"`), ...(names.length > NAMES_SHOWN ? ['…'] : [])].join(', ');
}

/**
 * Returns the warning for readings that are about to be sent, or null.
 * For sealed readings, it names the unsealed uploads that also hold them. For unsealed readings, it names the sealed shares.
 */
export async function exposureWarning(
  member: MemberContext,
  isSealed: boolean,
  footprints: readonly Footprint[],
): Promise<Sentence | null> {
  if (footprints.length === 0 || (!isSealed && !hasSeals(member.openHome))) return null;
  const { sealed, unsealed } = await profileOutlets(member);
  const others = isSealed ? unsealed : [...sealed, ...(await queuedSeals(member.openHome))];
  // The names are sorted to keep the text stable.
  // An action that is queued offline stores this warning, and the owner's consent lapses if the text changes.
  const names = namesWithReadings(others, footprints.map(await footprintComparer(member.openHome))).sort();
  if (names.length === 0) return null;
  if (isSealed)
    return say`Some of these readings are uploaded without a seal too: ${listOf(names)}. The operator of the network can read those, even after you delete them or end their sale.`;
  return say`Some of these readings are in a sealed share: ${listOf(names)}. If you also send them without a seal, the operator of the network can read them. That cannot be undone.`;
}

/**
 * Refuses to send readings without a seal if they are also in a sealed share, unless the owner has agreed.
 * Call it before every such upload.
 * @throws AppError `READINGS_SEALED`
 */
export async function requireAgreement(
  member: MemberContext,
  hasAgreed: boolean | undefined,
  footprints: readonly Footprint[],
): Promise<void> {
  const what = hasAgreed ? null : await exposureWarning(member, false, footprints);
  if (what === null) return;
  throw new AppError('READINGS_SEALED', {
    what,
    consequence: 'Nothing was sent.',
    remedy: 'Leave these readings out, or repeat the step and agree. On the command line, add --accept-unsealed.',
  });
}

/**
 * Like {@link requireAgreement}, before a dataset or a new preview of it is uploaded.
 * A feed's datasets are skipped, because the owner is asked when the feed is added or changed. The upload job calls this.
 * Operations also call it before they start that job, so a refusal leaves no failed job behind.
 */
export async function requireAgreementFor(member: MemberContext, hasAgreed: boolean | undefined, work: DatasetWork, hasNewPreview = false) {
  const { openHome } = member;
  if (!hasSeals(openHome) || work.sealed || work.ofFeed || !(isNotYetUploaded(work) || hasNewPreview)) return;
  await requireAgreement(member, hasAgreed, [await lineageOf(openHome, work.datasetId)]);
}

/** Like {@link requireAgreementFor}, for a part that may not exist yet. */
export async function requireAgreementForPart(
  member: MemberContext,
  hasAgreed: boolean | undefined,
  plan: PartPlanner,
  hasNewPreview: boolean,
) {
  if (!hasSeals(member.openHome)) return;
  const { existing, planned } = await plan();
  if (existing === undefined) await requireAgreement(member, hasAgreed, [planned.footprint]);
  else await requireAgreementFor(member, hasAgreed, existing, hasNewPreview);
}

/** Extends the text on who can read each sealed share with a warning, if its readings are also uploaded without a seal. */
export async function withExposure(member: MemberContext, views: ShareView[]): Promise<ShareView[]> {
  if (!views.some((view) => view.sealed)) return views;
  const { sealed, unsealed } = await profileOutlets(member);
  return views.map((view) => {
    const footprints = sealed.filter(({ id }) => id === view.shareId).map(({ footprint }) => footprint);
    const names = namesWithReadings(unsealed, footprints);
    if (names.length === 0) return view;
    const text = say`${view.readers.text} But the operator can read the readings that you also upload without a seal: ${listOf(names)}.`;
    return { ...view, readers: { ...view.readers, text } };
  });
}
