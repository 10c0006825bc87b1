/**
 * The vault is the process that holds one profile's keys and runs the profile's workflows, including those in the background.
 * The vault leaves heavy work and untrusted files to another process, the data process.
 * Invariant: no answer from the vault contains a key. Only Electron's main process can ask for the recovery phrase.
 * The main process shows the phrase in a separate window for secrets.
 */

import { z } from 'zod';
import { onSlowService } from '../../core/adapters/http/connection/slow-services.ts';
import { AppError, isAppError } from '../../core/base/app-error.ts';
import type { Hex } from '../../core/base/bytes.ts';
import { english, say } from '../../core/base/sentence.ts';
import { scheduleNewProofs } from '../../core/services/ceremony/new-keys.ts';
import { Agenda } from '../../core/services/member/agenda/agenda.ts';
import { datasets } from '../../core/services/member/datasets/datasets.ts';
import { importPresets, removePreset } from '../../core/services/member/datasets/import-presets.ts';
import type { Participant } from '../../core/services/member/home/participant.ts';
import { createParticipant, openParticipant } from '../../core/services/member/home/participant-home.ts';
import { Matcher } from '../../core/services/member/trade/matcher.ts';
import type { DatasetDocument } from '../../core/version-1/dataset-folder.ts';
import type { DatasetPlace } from '../../core/version-1/dataset-work.ts';
import { type ChannelName, contract, type RequestOf, type ResponseOf } from '../ipc-contract.ts';
import type { CallContext, Handlers, Link } from '../link.ts';
import { serviceWords } from '../service-words.ts';
import { morePaths, path } from './data/work-shapes.ts';
import { withRepeats } from './repeats.ts';
import type { StartedService, Surroundings } from './service-process.ts';
import { awaitAdmission, enrolFirst } from './vault-admission.ts';
import { tradeAnswers } from './vault-answers.ts';
import { authorityAnswers, warnOfAuthority } from './vault-authorities.ts';
import { catalogueAnswers } from './vault-catalogue.ts';
import type { Topic, Vault } from './vault-context.ts';
import {
  datasetConfirmUnits,
  datasetCopy,
  datasetGet,
  datasetImport,
  datasetList,
  datasetPause,
  datasetPublish,
  datasetRemove,
} from './vault-datasets.ts';
import { remoteWorkplace } from './vault-files.ts';
import { ChainMemory } from './vault-memory.ts';
import { VaultNotices } from './vault-notices.ts';
import {
  activityExport,
  activityList,
  datasetActivity,
  identityApply,
  identityEnrol,
  identityGet,
  identityWithdraw,
  networkStatus,
  outboxList,
  personList,
  personName,
  roleNames,
} from './vault-people.ts';
import { openWatched, type WatchedFiles } from './vault-watched.ts';
import { goOn, type Shown, topicsOf, workId, workOf } from './vault-work.ts';

const configShape = z.strictObject({
  home: path,
  key: z.custom<Uint8Array>((key) => key instanceof Uint8Array && key.length === 32, 'must be 32 bytes'),
  artifactFolder: path,
  create: z.strictObject({ networkFile: z.string().max(1 << 20), phrase: z.string().max(1024).exactOptional() }).exactOptional(),
});

/** How long a step waits for the data process or the prover while that process restarts. */
const PEER_WAIT_MS = 30_000;

/**
 * On these channels, the main process adds a file path to the request.
 * The path comes from a file dialog, or from a file token. A window uses such a token to refer to a file without knowing its path.
 */
const withPath: readonly ChannelName[] = ['dataset.import', 'watch.begin', 'received.save', 'received.export', 'activity.export'];

/** The name prefixes of the channels that the vault does not answer. */
type OtherArea = 'app' | 'lock' | 'profile' | 'backup' | 'file' | 'table' | 'ownNetwork' | 'validator';
export type VaultChannel = Exclude<ChannelName, `${OtherArea}.${string}`>;
export type Answers = {
  readonly [Name in VaultChannel]: (
    request: Omit<RequestOf<Name>, 'file' | 'more'> & { readonly path: string; readonly morePaths?: readonly string[] },
    context: CallContext,
  ) => Promise<ResponseOf<Name>> | ResponseOf<Name>;
};

/** Starts the vault. If `config` has the field `create`, creates the home first. */
export async function startVault(config: unknown, surroundings: Surroundings): Promise<StartedService> {
  const { home, key, artifactFolder, create } = configShape.parse(config);
  const { main, log } = surroundings;
  onSlowService((notice) => log(english(notice)));
  const warnings: Vault['warnings'] = new Map();
  const place = {
    home,
    lock: { key },
    artifactFolder,
    workplace: remoteWorkplace((kind) => connected(surroundings, kind)),
    onFaultyAuthority: warnOfAuthority(warnings, main),
    onUnreadable: ({ code, text }: AppError) => log(`${code} ${text.what}`),
  };
  let participant = create === undefined ? await openParticipant(place) : (await createParticipant({ ...place, ...create })).participant;
  if (await renewed(participant, log)) {
    await participant.close();
    participant = await openParticipant(place);
  }
  try {
    return await serve(participant, warnings, surroundings);
  } catch (error) {
    await participant.close();
    throw error;
  }
}

/** Looks for a newer network file. Returns true if there is one. The caller must then reopen the home. */
async function renewed(participant: Participant, log: (line: string) => void): Promise<boolean> {
  try {
    return await participant.renewNetwork();
  } catch (error) {
    if (!isAppError(error)) throw error;
    log(`the new file of the network is not used: ${error.code} ${error.text.what}`);
    return false;
  }
}

/**
 * Looks for a newer network file. After a new block, call this function repeatedly.
 * One call is not enough, because the authorities may need some seconds before they serve a newly approved file.
 */
async function followNetwork(participant: Participant, { main, log }: Surroundings): Promise<void> {
  if (await renewed(participant, log)) main.tell('renewed', {});
  else await participant.reportPseudonyms();
}

async function serve(participant: Participant, warnings: Vault['warnings'], surroundings: Surroundings): Promise<StartedService> {
  const { main, log } = surroundings;
  const chain = new ChainMemory(participant);
  const descriptions = new Map<string, DatasetDocument>();
  const changed = (...topics: Topic[]) => {
    chain.forget();
    main.tell('changed', { topics });
  };
  const shown = new Map<string, Shown>();
  const notices = new VaultNotices((notice) => main.tell('notice', notice));
  const fault = (error: unknown) => log(`fault: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  const closing = new AbortController();
  let [wasOnline, finishing] = [false, Promise.resolve()];
  // The agenda is the list of background work, and resumes the interrupted transactions of that work.
  // Payments are not on the agenda, so this function resumes their transactions.
  const finishOutbox = async (): Promise<void> => {
    try {
      await participant.outbox.finish(closing.signal);
    } catch (error) {
      // The pending transactions are retried when the chain is reachable again, or at the next start.
      if (!closing.signal.aborted && !isAppError(error, 'CHAIN_UNREACHABLE')) fault(error);
    }
    changed('offers', 'requirements', 'identity', 'activity', 'outbox');
  };
  const follow = withRepeats(() => void followNetwork(participant, surroundings).catch(fault), closing.signal);
  const agenda = await Agenda.open({
    documents: participant.documents,
    clock: participant.clock,
    newestBlock: async () => (await participant.blockClock.newest()).number,
    run: (entry, watch) => goOn(participant, entry, watch, () => changed(...topicsOf(entry.kind))),
    onChange: (name, view) => {
      const told = workOf(participant, name, view, shown);
      if (told !== undefined) main.tell('work', told);
      if (view === null || view.state !== 'running') changed(...topicsOf(name.kind));
    },
    onChain: ({ online, newBlock }) => {
      if (online && !wasOnline) finishing = finishing.then(finishOutbox);
      wasOnline = online;
      changed('network', 'outbox', ...(newBlock ? (['offers', 'requirements', 'activity', 'identity'] as const) : []));
      if (newBlock) void notices.look(vault).catch(fault);
      follow();
    },
    onFault: fault,
  });
  const vault: Vault = {
    participant,
    agenda,
    matcher: new Matcher(participant),
    ...{ chain, changed, warnings, closing: closing.signal },
    description: async (which: DatasetPlace) => {
      const known = descriptions.get(JSON.stringify(which)) ?? (await (await participant.firstFiles).description(which));
      if (known !== undefined) descriptions.set(JSON.stringify(which), known);
      return known;
    },
  };
  // Opening the profile's tables also cleans up the dataset folders after a crash.
  // This clean-up must finish before anything uses those folders.
  await participant.tables;
  agenda.begin();
  await scheduleNewProofs(participant, (id) => agenda.add({ kind: 'dataset', id })).catch(fault);
  awaitAdmission(vault, main, log, closing.signal).catch(fault);
  const watched = await openWatched(vault, main, fault);

  return {
    handlers: {
      ...handlersOf(vault, watched),
      enrolFirst: () => enrolFirst(vault),
      phrase: () => ({ phrase: participant.phrase }),
      summary: () => ({
        address: participant.pseudonyms[0]?.address ?? null,
        roles: roleNames(participant.applied.roles),
        enrolled: participant.pseudonyms.length > 0,
        applicationId: participant.applied.applicationId,
      }),
      leaveReadings: () => leaveReadings(participant, agenda, () => connected(surroundings, 'data')),
      cancelWork: async (value: unknown) => {
        const { id } = z.strictObject({ id: z.string().max(40) }).parse(value);
        const entry = agenda.views().find((view) => workId(participant, view.entry) === id)?.entry;
        if (entry !== undefined) await agenda.pause(entry);
        else watched.cancelTask(id);
        return {};
      },
    },
    async stop() {
      closing.abort();
      await watched.close();
      await agenda.close();
      await finishing;
      await participant.close();
    },
  };
}

/**
 * Before the vault stops, asks the data process to finish proving the readings of published datasets.
 * This applies to each version 2 dataset that is still on the agenda and is not paused.
 * In the result, `left` is true if the vault gave the data process any such work.
 */
async function leaveReadings(participant: Participant, agenda: Agenda, data: () => Promise<Link>): Promise<{ left: boolean }> {
  const asked = new Set(agenda.views().flatMap(({ entry }) => (entry.kind === 'dataset' && !entry.paused ? [entry.id] : [])));
  const open = (await datasets(participant)).filter((work) => work.version === 2 && work.state === 'ready' && asked.has(work.datasetId));
  const files = open.length === 0 ? undefined : await participant.filesForReadings();
  if (files === undefined) return { left: false };
  const facts = open.map(({ datasetId, seed }) => ({ datasetId, seed }));
  await (await data()).call('readings.prove', { home: participant.home, datasets: facts, files });
  return { left: true };
}

/**
 * Creates the handlers of the vault's channels.
 * If a channel is listed in `sending`, its handler tells the windows to reload their data, even after a failure.
 */
function handlersOf(vault: Vault, watched: WatchedFiles): Handlers {
  const { changed } = vault;
  const answers = { ...answersOf(vault, watched), ...watched.answers };
  const sending: readonly string[] = ['requirement.close', 'requirement.reclaim', 'offer.step', 'identity.withdraw', 'identity.enrol'];
  const channels = Object.fromEntries(
    Object.entries(answers).map(([name, answer]) => [
      name,
      async (value: unknown, context: CallContext) => {
        const request = requestOf(name as VaultChannel, value);
        try {
          return await (answer as (request: unknown, context: CallContext) => unknown)(request, context);
        } finally {
          if (sending.includes(name)) {
            changed('offers', 'requirements', 'identity', 'activity', 'outbox');
            vault.agenda.wake();
          }
        }
      },
    ]),
  );
  const refresh = () => {
    changed('offers', 'requirements', 'identity', 'activity');
    return {};
  };
  return { ...channels, refresh };
}

function answersOf(vault: Vault, watched: WatchedFiles): Omit<Answers, `watch.${string}`> {
  const { documents } = vault.participant;
  return {
    'dataset.list': () => datasetList(vault),
    'dataset.get': ({ datasetId }) => datasetGet(vault, datasetId as Hex),
    'dataset.import': async (request, context) => {
      const dataset = await datasetImport(vault, request, context);
      for (const file of [request.path, ...(request.morePaths ?? [])]) await watched.note(file, dataset.datasetId as Hex);
      return dataset;
    },
    'dataset.copyWithUnits': ({ datasetId, requestId }) => datasetCopy(vault, datasetId as Hex, requestId as Hex),
    'dataset.publish': ({ datasetId }, context) => datasetPublish(vault, datasetId as Hex, context),
    'dataset.pause': ({ datasetId }) => datasetPause(vault, datasetId as Hex),
    'dataset.confirm-units': ({ datasetId }) => datasetConfirmUnits(vault, datasetId as Hex),
    'dataset.remove': ({ datasetId }) => datasetRemove(vault, datasetId as Hex),
    'dataset.activity': ({ datasetId }) => datasetActivity(vault, datasetId as Hex),
    'preset.list': async () => [...(await importPresets(documents))],
    'preset.remove': async ({ name }) => {
      await removePreset(documents, name);
      vault.changed('datasets');
      return {};
    },
    ...tradeAnswers(vault),
    ...catalogueAnswers(vault),
    ...authorityAnswers(vault),
    'activity.list': () => activityList(vault),
    'activity.export': ({ path: target }) => activityExport(vault, target),
    'person.list': () => personList(vault),
    'person.name': ({ address, name }) => personName(vault, address as Hex, name),
    'outbox.list': () => outboxList(vault),
    'identity.get': () => identityGet(vault),
    'identity.apply': (request) => identityApply(vault, request),
    'identity.enrol': ({ count }, context) => identityEnrol(vault, count, context),
    'identity.withdraw': ({ pseudonymIndex, to }) => identityWithdraw(vault, pseudonymIndex, to),
    'network.status': () => networkStatus(vault),
  };
}

/** Validates a request against its schema in ipc-contract.ts, and also accepts the paths that the main process adds. */
function requestOf(name: VaultChannel, value: unknown): unknown {
  const request: z.ZodObject = contract[name].request;
  if (!withPath.includes(name)) return request.parse(value);
  // The main process has checked the file tokens and replaced them with paths.
  return ('file' in request.shape ? request.omit({ file: true, more: true }).extend({ morePaths }) : request).extend({ path }).parse(value);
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
