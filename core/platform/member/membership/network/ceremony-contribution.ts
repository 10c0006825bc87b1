/**
 * Lets a member contribute to a ceremony and check its files. In a ceremony, members create the keys for zero-knowledge proofs together,
 * each adding a secret, while a host collects the contributions. This file also detects if the host has dropped the member's contribution.
 * Invariant: the member stores a contribution's code (a short hash) before uploading the contribution.
 * If the member repeats an interrupted command, the stored code shows whether the host has already accepted the contribution.
 */

import { join } from 'node:path';
import { z } from 'zod';
import { AppError } from '../../../../base/app-error.ts';
import { say } from '../../../../base/sentence.ts';
import { checkFiles, requireSameContributors } from '../../../ceremony/checks.ts';
import { addContribution, type OwnContribution } from '../../../ceremony/contribution.ts';
import { ceremonyNotOpen } from '../../../ceremony/errors.ts';
import { findCeremony, type OpenCeremony } from '../../../ceremony/hosts.ts';
import { Workspace } from '../../../ceremony/workspace.ts';
import { pseudonymSigner } from '../../../http/request-signature.ts';
import { documentFamily } from '../../../rules/documents/documents.ts';
import {
  type CeremonyWatch,
  CONTRIBUTOR_DIGITS_MAX,
  CONTRIBUTOR_NAME_MAX,
  type Contributor,
  contributorName,
  contributorSchema,
  contributorsOf,
  type Hosted,
  hostedSchema,
  keysId,
  partsOf,
  qualityKeysId,
  usesPublicFile,
} from '../../../rules/network/ceremony.ts';
import { poll } from '../../../system/polling.ts';
import type { OpenHome } from '../../home/open-home.ts';

const ownSchema = z.object({
  ...contributorSchema.shape,
  ...hostedSchema.pick({ replaces: true, isRehearsal: true }).shape,
  isAccepted: z.boolean(),
  /** For a contribution to the key for quality tests: the code of the contribution to the market's keys in the same turn. */
  marketCode: contributorSchema.shape.code.optional(),
});
const contributionDocument = documentFamily('contribution-', ownSchema);

interface CeremonyState {
  readonly open: OpenCeremony | null;
  /** The codes of the member's contributions. */
  readonly mine: string[];
  /** Whether the host accepted a contribution of this member that is now missing from the open ceremony or the network's proving keys. */
  readonly dropped: boolean;
}

export async function ceremonyState(openHome: OpenHome): Promise<CeremonyState> {
  const open = (await findCeremony(openHome.network))?.open ?? null;
  let mine = (await openHome.records(contributionDocument)).map(({ code }) => code);
  let dropped = await isDroppedFromKeys(openHome);
  for (const part of open === null ? [] : identifiedParts(openHome, open)) {
    const own = await confirmListed(openHome, part);
    // A code that the host has copied from elsewhere into the open phase must not be shown as the member's.
    mine = mine.filter((code) => code === own?.code || !listsInOpenPhase(part, code));
    dropped ||= !part.isRehearsal && (await isMissingFrom(openHome, part));
  }
  return { open, mine, dropped };
}

/** Returns the parts of a ceremony. Each has its own `replaces`, so a contribution to one part never counts for the other. */
function identifiedParts({ network }: OpenHome, open: Hosted): Hosted[] {
  return partsOf(open).map((part) => (part.isQuality ? { ...part, replaces: qualityKeysId(network) } : part));
}

/** Looks for this member's contribution in the host's list for the open phase. If it is listed, marks it as accepted and returns it. */
async function confirmListed(openHome: OpenHome, open: Hosted): Promise<Contributor | undefined> {
  // A dishonest host could list the member's code from another phase or ceremony. The member would then skip this phase,
  // which would lack the member's secret. So only a contribution made for this phase of this ceremony counts.
  const own = (await openHome.records(contributionDocument)).find(
    ({ phase, replaces, isRehearsal, code }) =>
      phase === open.phase && replaces === open.replaces && isRehearsal === open.isRehearsal && listsInOpenPhase(open, code),
  );
  if (own?.isAccepted === false) await storeOwn(openHome, { ...own, isAccepted: true });
  return own && contributorSchema.parse(own);
}

function listsInOpenPhase({ phase, contributors }: Hosted, code: string): boolean {
  return contributors.some((listed) => listed.phase === phase && listed.code === code);
}

function storeOwn({ documents }: OpenHome, own: z.infer<typeof ownSchema>): Promise<void> {
  return documents.save(contributionDocument(own.code.toLowerCase()), own);
}

/** Whether the network's newest proving keys lack a contribution of this member that their host had accepted. Works offline. */
export async function isDroppedFromKeys(openHome: OpenHome): Promise<boolean> {
  const { network } = openHome;
  const ceremony = network.markets.at(-1)?.ceremony;
  const replaces = network.markets.map(keysId).findLast((id) => id !== keysId(network));
  if (ceremony !== undefined && replaces !== undefined && (await isMissingFrom(openHome, { ...ceremony, replaces, phase: 2 }))) return true;
  if (await isQualityKeyWithheld(openHome)) return true;
  const quality = network.quality?.at(-1)?.ceremony;
  if (quality === undefined) return false;
  // This key needs an honest phase 1 too. Contributions to that phase are stored under the id of the market's keys.
  if (replaces !== undefined && (await isMissingFrom(openHome, { ...quality, replaces, phase: 2 }, [1]))) return true;
  return isMissingFrom(openHome, { ...quality, replaces: qualityKeysId({ quality: network.quality?.slice(0, -1) }), phase: 2 });
}

/** Whether the newest market has this member's contribution, but the key for quality tests of the same turn was never published. */
async function isQualityKeyWithheld(openHome: OpenHome): Promise<boolean> {
  const { network } = openHome;
  const listed = contributorsOf(network.markets.at(-1)?.ceremony);
  const own = await openHome.records(contributionDocument);
  return own.some(({ replaces, marketCode }) => replaces === qualityKeysId(network) && listed.some(({ code }) => code === marketCode));
}

/**
 * Whether the ceremony's list lacks this member in a phase `among` those given, for which the host had accepted its contribution.
 * A ceremony has two phases, and is identified by `replaces`, the id of the keys that it replaces.
 */
async function isMissingFrom(
  openHome: OpenHome,
  ceremony: Pick<Hosted, 'replaces' | 'contributors' | 'phase'>,
  among = [1, 2],
): Promise<boolean> {
  const all = await openHome.records(contributionDocument);
  const own = all.filter(({ replaces, isRehearsal }) => replaces === ceremony.replaces && !isRehearsal);
  const isListed = ({ code }: Contributor) => ceremony.contributors.some((listed) => listed.code === code);
  const phases = ceremony.phase === 2 && usesPublicFile(ceremony) ? among.filter((phase) => phase === 2) : among;
  return phases.some((phase) => {
    const made = own.filter((contribution) => contribution.phase === phase);
    return made.some(({ isAccepted }) => isAccepted) && !made.some(isListed);
  });
}

/**
 * Contributes to the open phase of the ceremony. `name` appears in the public list of contributors. Safe to repeat.
 * Returns a `qualityCode` too if the member has contributed to the key for quality tests beside the market's keys.
 * @throws AppError `CEREMONY_*`, `DISK_FULL`, `SERVICE_*`
 */
export async function contribute(
  openHome: OpenHome,
  name: string,
  watch: CeremonyWatch = {},
): Promise<Contributor & Pick<Hosted, 'isRehearsal'> & { qualityCode?: string }> {
  requireName(name.trim());
  const signer = pseudonymSigner(openHome.keysOf(openHome.pseudonyms.at(-1)?.index ?? 0));
  const whenIdle = async () => {
    const ceremony = await findCeremony(openHome.network, signer);
    if (!ceremony?.isWorking) return ceremony;
    // The host may still be checking the upload of an interrupted attempt.
    watch.onProgress?.(say`Waiting for the host`, 0);
    return undefined;
  };
  const found = await poll(whenIdle, { everyMs: 1000, signal: watch.signal });
  if (found === null) throw ceremonyNotOpen();

  const { open, client } = found;
  const { replaces, isRehearsal } = open;
  const workspace = workspaceOf(openHome);
  const store = async ([own, quality]: OwnContribution, isAccepted: boolean) => {
    await storeOwn(openHome, { ...own, replaces, isRehearsal, isAccepted });
    if (quality !== undefined)
      await storeOwn(openHome, { ...quality, replaces: qualityKeysId(openHome.network), isRehearsal, isAccepted, marketCode: own.code });
  };
  const contribution = { open, client, space: workspace, name: name.trim(), store: (made: OwnContribution) => store(made, false) };
  const made = (await acceptedEarlier(openHome, open)) ?? (await addContribution(contribution, watch));
  await store(made, true);
  await workspace.clear();
  const [own, quality] = made;
  return { ...own, isRehearsal, ...(quality && { qualityCode: quality.code }) };
}

/** Returns this member's contribution to the open phase, if the host lists it. */
async function acceptedEarlier(openHome: OpenHome, open: Hosted): Promise<OwnContribution | undefined> {
  const [own, quality] = await Promise.all(identifiedParts(openHome, open).map((part) => confirmListed(openHome, part)));
  return own && (quality ? [own, quality] : [own]);
}

/** Downloads the latest files of an open ceremony and runs the full check (checks.ts) on them. @throws AppError `CEREMONY_*` */
export async function checkOpenCeremony(openHome: OpenHome, open: Hosted, watch: CeremonyWatch = {}): Promise<void> {
  if (open.phase === 1 && open.contributors.length === 0) return;
  const workspace = workspaceOf(openHome);
  for (const part of partsOf(open)) requireSameContributors((await checkFiles(workspace, part, watch)).contributors, part.contributors);
  await workspace.clear();
}

function workspaceOf(openHome: OpenHome): Workspace {
  return new Workspace(join(openHome.home, 'ceremony'), openHome.documents, openHome);
}

function requireName(name: string): void {
  if (contributorName.safeParse(name).success) return;
  throw new AppError('CEREMONY_NAME_INVALID', {
    what: say`A contributor's name must be one line of 1 to ${CONTRIBUTOR_NAME_MAX} characters, with at most ${CONTRIBUTOR_DIGITS_MAX} digits and no quotation marks.`,
    consequence: 'Nothing was changed.',
    remedy: 'Correct it and try again.',
  });
}
