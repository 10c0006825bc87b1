/**
 * Lets an operator propose or cancel a ceremony, the trusted setup that creates new proving keys, in which each company's node contributes
 * automatically. Once the companies have approved, their authority services carry it out (core/network/authority/ceremony).
 */
import type { z } from 'zod';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { hasJoined } from '../../network/authority/home.ts';
import { ceremonyResponseSchema, givenUpSchema } from '../../network/rules/nodes/ceremony.ts';
import { planInvalid } from '../../network/rules/nodes/plan.ts';
import type { PlanProgress } from '../../network/rules/nodes/plan-progress.ts';
import { fileInvalid } from '../../platform/ceremony/errors.ts';
import { during } from '../../platform/ceremony/workspace.ts';
import type { AuthorityOperatorClient } from '../../platform/clients/authority.ts';
import { CeremonyClient } from '../../platform/clients/ceremony.ts';
import { companyNetwork } from '../../platform/network-file/renewal.ts';
import type { ArtifactFile } from '../../platform/proving/artifact-files.ts';
import { checkPowers } from '../../platform/proving/ceremony/ceremony.ts';
import { type CeremonyWatch, ceremonyFile } from '../../platform/rules/network/ceremony.ts';
import { measureCeremonyFile } from './ceremony.ts';

/**
 * Proposes the ceremony, and returns its progress. Returns null if the current companies have already held one. Safe to repeat.
 * @throws AppError `CEREMONY_*`, `PLAN_*`, `FILE_NOT_READABLE`, `CHAIN_*`, `SERVICE_*`
 */
export async function proposeNodeCeremony(
  home: string,
  authority: AuthorityOperatorClient,
  { path, again }: { readonly path?: string | undefined; readonly again: boolean },
  watch: CeremonyWatch,
): Promise<PlanProgress | null> {
  await requireNodes(home);
  const file = path === undefined ? null : await publicFileAt(path, watch);
  const request = { powers: file && ceremonyFile.parse(file), again };
  const propose = (isUploaded: boolean) => post(authority, 'plan', ceremonyResponseSchema, { ...request, isUploaded });
  const { progress, token } = await propose(false);
  if (file === null || token === undefined) return progress;
  await new CeremonyClient(authority.connection).upload(token, [file], watch);
  return (await propose(true)).progress;
}

export async function giveUpNodeCeremony(home: string, authority: AuthorityOperatorClient): Promise<{ wasOpen: boolean }> {
  await requireNodes(home);
  return post(authority, 'give-up', givenUpSchema, {});
}

function post<Value>(own: AuthorityOperatorClient, route: string, schema: z.ZodType<Value>, value: object) {
  const request = { method: 'POST', path: `/v3/ceremony/${route}`, value, signer: own.signer, isSlow: true };
  return own.connection.requestJson(request, schema);
}

async function requireNodes(home: string): Promise<void> {
  if (!hasJoined(home))
    throw planInvalid(say`This node belongs to no network yet. To join a network, ask one of the companies that run it to add this node.`);
  if ((await companyNetwork(home)).network.nodes !== undefined) return;
  throw new AppError('CEREMONY_NEEDS_NODES', {
    what: 'This network does not consist of the nodes of several companies.',
    consequence: 'Nothing was changed.',
    remedy: 'Hold a ceremony among the members, in the app or with `vouchsafe ceremony begin`.',
  });
}

async function publicFileAt(path: string, watch: CeremonyWatch): Promise<ArtifactFile> {
  const file = await measureCeremonyFile(path);
  const { isPublic } = await checkPowers({ powers: path }, during(watch, say`Checking phase 1`));
  if (!isPublic) throw fileInvalid(say`This phase 1 file comes from another ceremony. It is not a public file.`);
  return { ...file, path };
}
