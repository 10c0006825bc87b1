/**
 * The vault is the process that holds one profile's keys and runs the profile's workflows, including those in the background.
 * It passes heavy work and untrusted files to the data process.
 * Invariant: no response from the vault contains a key of the profile. Only Electron's main process can ask for other secrets. It gets the
 * recovery phrase, to show it in the separate secret window. It also gets the keys of the profile's delegate (the background process for
 * feeds) and the key of a single dataset's folder, to pass them to that delegate.
 */

import { z } from 'zod';
import { AppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import { totalBalance } from '../../../core/features/delegates/maintenance.ts';
import { columnChoice } from '../../../core/features/feeds/operations/feeds.ts';
import type { CallContext, Link } from '../../../core/platform/hosting/link.ts';
import { attachNetwork } from '../../../core/platform/member/home/home-opening.ts';
import { notApplied } from '../../../core/platform/member/home/membership-errors.ts';
import type { OpenHome } from '../../../core/platform/member/home/open-home.ts';
import { enrolFirst } from '../../../core/platform/member/membership/identity/renewal.ts';
import type { Agenda } from '../../../core/platform/member/work/agenda/agenda.ts';
import { shortName, wei } from '../../../core/platform/operations/shapes.ts';
import type { OperationName } from '../../../core/platform/operations/table.ts';
import { admissionSchema } from '../../../core/platform/rules/membership/admission.ts';
import { withTimeout } from '../../../core/platform/system/timeout.ts';
import { grantCopy, noteCopies, noteSuspended } from '../../../core/program/copies/member-copies.ts';
import { copyReport, datasetIds } from '../../../core/program/copies/messages.ts';
import { createMemberHome, unlockMemberHome, withLatestNetwork } from '../../../core/program/home/home-opening.ts';
import { roleNames } from '../../../core/program/identity/roles.ts';
import { type MemberProgram, openProgram } from '../../../core/program/member/program.ts';
import { countUnsafePurchases } from '../../../core/program/member/unfinished-jobs.ts';
import { operations } from '../../../core/program/operations/table.ts';
import { madeTable } from '../../../core/program/table-worker/table-work.ts';
import { copiedDatasets } from '../../../core/trade/datasets/copy-records.ts';
import { importPresets } from '../../../core/trade/datasets/import-presets.ts';
import { readingsBeingProved } from '../../../core/trade/owner/unproved-readings.ts';
import { serviceLabel } from '../../service-text.ts';
import { collectingReporter } from '../collecting-report.ts';
import { homeConfig, operationHandlers, prepareHosting } from '../member-service.ts';
import type { StartedService, Surroundings } from '../service-process.ts';
import { remoteWorkers } from './workers.ts';

const networkText = z.string().max(1 << 20);
const configShape = homeConfig.extend({
  create: z.strictObject({ networkFile: networkText.nullable(), phrase: z.string().max(1024).exactOptional() }).exactOptional(),
});

/** How long a step waits for the data process or the prover while that process restarts. */
const PEER_WAIT_MS = 30_000;

/** Starts the vault. If `config` has the field `create`, it first creates the profile's home, the encrypted folder of its keys and data. */
export async function startVault(config: unknown, surroundings: Surroundings): Promise<StartedService> {
  const { create, ...home } = configShape.parse(config);
  const workers = remoteWorkers((kind) => waitForPeer(surroundings, kind));
  const { host, warnings, homeConfig, logError } = prepareHosting(home, surroundings, workers);
  const opened =
    create === undefined ? await unlockMemberHome(homeConfig) : (await createMemberHome({ ...homeConfig, ...create })).openHome;
  const openHome = await withLatestNetwork(opened, homeConfig, logError);
  try {
    const reporter = collectingReporter(host, surroundings);
    const program = await openProgram(openHome, reporter.host, warnings);
    await program.begin();
    if (!openHome.isStandalone) reporter.begin(program.call, program.member.closing);
    return serve(program, surroundings);
  } catch (error) {
    await openHome.close();
    throw error;
  }
}

/**
 * Returns the handlers for the main process's calls: all operations of a member, and the internal calls for joining a network and for
 * working with the delegate.
 */
function serve(program: MemberProgram, surroundings: Surroundings): StartedService {
  const { member } = program;
  const { openHome, agenda } = member;
  return {
    handlers: {
      ...operationHandlers(program, Object.keys(operations) as OperationName[]),
      refresh: () => member.changed('offers', 'requirements', 'identity', 'activity'),
      attachNetwork: (value: unknown) => attachNetwork(openHome, networkText.parse(value)),
      enrolFirst: () => enrolFirst(member),
      addAdmission: async (value: unknown) => {
        const admission = admissionSchema.parse(value);
        if (openHome.pseudonyms.length > 0) return;
        const person = (await openHome.membership.unsent()) ?? (await openHome.pkg.knownApplicant());
        if (person === undefined) throw notApplied();
        await program.call('identity.apply', { realName: person.name, contact: person.contact, roles: roleNames(person.roles), admission });
      },
      resumeApplication: async () => {
        const person = await openHome.membership.resume();
        return person === undefined ? null : { name: person.name, roles: roleNames(person.roles) };
      },
      addGateway: async (value: unknown) => (await import('./gateway.ts')).addGateway(program, value),
      phrase: () => ({ phrase: openHome.phrase }),
      summary: () => ({
        address: openHome.pseudonyms[0]?.address ?? null,
        roles: roleNames(openHome.applied.roles),
        enrolled: openHome.pseudonyms.length > 0,
        applicationId: openHome.applied.applicationId,
        isStandalone: openHome.isStandalone,
      }),
      leaveReadings: () => handOverProofs(openHome, agenda, () => waitForPeer(surroundings, 'data')),
      unsafePurchases: () => countUnsafePurchases(member),
      presets: () => importPresets(openHome.documents),
      addStretch: async (value: unknown, { signal }: CallContext) => {
        const stretchShape = z.strictObject({ table: madeTable, chosen: z.array(columnChoice), leftOut: z.int() });
        const { request, stretch } = z.strictObject({ request: operations['source.import'].request, stretch: stretchShape }).parse(value);
        const { addStretch } = await import('../../../core/features/feeds/selling/source-import.ts');
        return addStretch(member, request, stretch, signal);
      },
      copiedDatasets: () => copiedDatasets(openHome),
      grantCopy: (datasetId: unknown) => grantCopy(openHome, datasetIds.element.parse(datasetId)),
      noteCopies: (value: unknown) => {
        const { reports, starting } = z.strictObject({ reports: z.array(copyReport), starting: datasetIds }).parse(value);
        return noteCopies(openHome, reports, starting);
      },
      noteSuspended: (ids: unknown) => noteSuspended(openHome, datasetIds.parse(ids)),
      coinsForDelegate: async () => String(await totalBalance(openHome, openHome.keysOf(0).account.address)),
      grantDelegate: async (value: unknown) => {
        const { name, coins } = z.strictObject({ name: shortName, coins: wei }).parse(value);
        const { grantDelegate } = await import('../../../core/features/delegates/creation.ts');
        return grantDelegate(member, { name, coins: BigInt(coins) });
      },
    },
    stop: () => program.close(),
  };
}

/**
 * Before the vault stops, asks the data process to finish the proofs of readings that the vault's unfinished jobs (`agenda`) need.
 * In the result, `left` is true if the vault handed over any such work.
 */
async function handOverProofs(openHome: OpenHome, agenda: Agenda, data: () => Promise<Link>): Promise<{ left: boolean }> {
  const unfinished = await readingsBeingProved(openHome, agenda);
  const files = unfinished.length === 0 ? undefined : await openHome.filesForReadings();
  if (files === undefined) return { left: false };
  const datasetsToProve = unfinished.map(({ dataset: { datasetId, seed }, ...columns }) => ({
    datasetId,
    seed,
    key: openHome.folders.ownFiles(datasetId).key,
    ...columns,
  }));
  await (await data()).call('readings.prove', { home: openHome.home, datasets: datasetsToProve, files });
  return { left: true };
}

/** Returns the connection to a peer process. If the peer is restarting, waits up to PEER_WAIT_MS. @throws AppError `SERVICE_ENDED` */
function waitForPeer({ peer }: Surroundings, kind: 'data' | 'prover'): Promise<Link> {
  return withTimeout(peer(kind), PEER_WAIT_MS, () => notStarted(kind));
}

function notStarted(kind: string): AppError {
  return new AppError(
    'SERVICE_ENDED',
    {
      what: say`A background service of Vouchsafe (${serviceLabel(kind)}) does not start.`,
      consequence: 'This step was not done. Your saved data is safe.',
      remedy: 'Start that service in Settings, then repeat the step.',
    },
    { data: { service: kind } },
  );
}
