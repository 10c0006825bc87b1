/**
 * The vault is the process that holds one profile's keys and runs the profile's workflows, including those in the background.
 * The vault leaves heavy work and untrusted files to another process, the data process.
 * Invariant: no answer from the vault contains a key. Only Electron's main process can ask for the recovery phrase.
 * The main process shows the phrase in a separate window for secrets.
 */

import { z } from 'zod';
import { onSlowService } from '../../../core/adapters/http/connection/slow-services.ts';
import { AppError } from '../../../core/base/app-error.ts';
import { english, say } from '../../../core/base/sentence.ts';
import { path } from '../../../core/operations/shapes.ts';
import { type OperationName, operations } from '../../../core/operations/table.ts';
import { tablePlace } from '../../../core/operations/tables.ts';
import type { CallContext, Link } from '../../../core/services/hosting/link.ts';
import type { Agenda } from '../../../core/services/member/agenda/agenda.ts';
import { roleNames } from '../../../core/services/member/answers/identity.ts';
import { warnOfAuthority } from '../../../core/services/member/answers/network.ts';
import type { Participant } from '../../../core/services/member/home/participant.ts';
import { createParticipant, openParticipant, withLatestNetwork } from '../../../core/services/member/home/participant-home.ts';
import { sealingTask } from '../../../core/services/member/home/sealing-task.ts';
import type { Member, MemberHost } from '../../../core/services/member/member.ts';
import { enrolFirst } from '../../../core/services/member/membership/upkeep.ts';
import { type MemberProgram, openProgram } from '../../../core/services/member/program.ts';
import { progressShown } from '../../../core/services/member/progress.ts';
import { readingsUnderWay } from '../../../core/services/member/trade/readings-needed.ts';
import { inLanguage } from '../../language.ts';
import { serviceWords } from '../../service-words.ts';
import type { StartedService, Surroundings } from '../service-process.ts';
import { remoteWorkplace } from './workplace.ts';

const configShape = z.strictObject({
  home: path,
  key: z.custom<Uint8Array>((key) => key instanceof Uint8Array && key.length === 32, 'must be 32 bytes'),
  artifactFolder: path,
  create: z.strictObject({ networkFile: z.string().max(1 << 20), phrase: z.string().max(1024).exactOptional() }).exactOptional(),
});

/** How long a step waits for the data process or the prover while that process restarts. */
const PEER_WAIT_MS = 30_000;

/** Starts the vault. If `config` has the field `create`, creates the home first. */
export async function startVault(config: unknown, surroundings: Surroundings): Promise<StartedService> {
  const { home, key, artifactFolder, create } = configShape.parse(config);
  const { main, log } = surroundings;
  const host: MemberHost = { tell: (event, value) => main.tell(event, value), log, translate: inLanguage };
  onSlowService((notice) => log(english(notice)));
  const warnings: Member['warnings'] = new Map();
  const logError = ({ code, text }: AppError) => log(`${code} ${text.what}`);
  const place = {
    home,
    lock: { key },
    artifactFolder,
    workplace: remoteWorkplace((kind) => connected(surroundings, kind)),
    onFaultyAuthority: warnOfAuthority(warnings, host),
    onUnreadable: logError,
    ...sealingTask(home, host),
  };
  const opened = create === undefined ? await openParticipant(place) : (await createParticipant({ ...place, ...create })).participant;
  const participant = await withLatestNetwork(opened, place, logError);
  try {
    return await serve(await openProgram(participant, host, warnings), surroundings);
  } catch (error) {
    await participant.close();
    throw error;
  }
}

async function serve(program: MemberProgram, surroundings: Surroundings): Promise<StartedService> {
  const { member, call } = program;
  const { participant, agenda } = member;
  await program.begin();
  /** Passes a window's question about a table to the data process, with the key of that table alone. */
  const withFolder = (name: string) => async (value: unknown, context: CallContext) => {
    const request = z.looseObject({ place: tablePlace }).parse(value);
    return (await connected(surroundings, 'data')).call(name, { ...request, folder: participant.folders.filesAt(request.place) }, context);
  };
  const names = Object.keys(operations) as OperationName[];
  return {
    handlers: {
      ...Object.fromEntries(
        names.map((name) => [
          name,
          (request: never, { signal, onProgress }: CallContext) =>
            call(name, request, { signal, onProgress: (progress) => onProgress(progressShown(progress)) }),
        ]),
      ),
      'table.rows': withFolder('table.rows'),
      'table.statistics': withFolder('table.statistics'),
      'table.series': withFolder('table.series'),
      refresh: () => {
        member.changed('offers', 'requirements', 'identity', 'activity');
        return {};
      },
      enrolFirst: () => enrolFirst(member),
      phrase: () => ({ phrase: participant.phrase }),
      summary: () => ({
        address: participant.pseudonyms[0]?.address ?? null,
        roles: roleNames(participant.applied.roles),
        enrolled: participant.pseudonyms.length > 0,
        applicationId: participant.applied.applicationId,
      }),
      leaveReadings: () => leaveReadings(participant, agenda, () => connected(surroundings, 'data')),
      cancelWork: async (value: unknown) => {
        await program.cancelTask(z.strictObject({ id: z.string().max(40) }).parse(value).id);
        return {};
      },
    },
    stop: () => program.close(),
  };
}

/**
 * Before the vault stops, asks the data process to finish proving the readings that the agenda's jobs need.
 * In the result, `left` is true if the vault gave the data process any such work.
 */
async function leaveReadings(participant: Participant, agenda: Agenda, data: () => Promise<Link>): Promise<{ left: boolean }> {
  const open = await readingsUnderWay(participant, agenda);
  const files = open.length === 0 ? undefined : await participant.filesForReadings();
  if (files === undefined) return { left: false };
  const facts = open.map(({ dataset: { datasetId, seed }, ...columns }) => ({
    datasetId,
    seed,
    key: participant.folders.ownFiles(datasetId).key,
    ...columns,
  }));
  await (await data()).call('readings.prove', { home: participant.home, datasets: facts, files });
  return { left: true };
}

/** Returns the connection to a peer process. If the peer is restarting, waits up to PEER_WAIT_MS. @throws AppError `SERVICE_ENDED` */
async function connected({ peer }: Surroundings, kind: 'data' | 'prover'): Promise<Link> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(notStarted(kind)), PEER_WAIT_MS);
  try {
    return await Promise.race([peer(kind), late.promise]);
  } finally {
    clearTimeout(timer);
  }
}

function notStarted(kind: string): AppError {
  return new AppError(
    'SERVICE_ENDED',
    {
      what: say`A background service of Vouchsafe (${serviceWords(kind)}) does not start.`,
      consequence: 'This step was not done. Your saved data is safe.',
      remedy: 'Start that service in Settings, then repeat the step.',
    },
    { data: { service: kind } },
  );
}
