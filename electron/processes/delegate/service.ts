/**
 * Implements a profile's delegate: the background process that collects, sells and buys machine readings for the profile, and sells copies
 * of its datasets (docs/spec/delegates.md). The delegate may keep running while the app is locked.
 * It therefore has its own folder of keys and data (its home), processes its tables itself, and starts its own prover.
 * When a newer network file arrives, it reopens its trading logic (the program) without disconnecting the machines.
 * Invariant: this process never gets the key that encrypts the app's secrets, the recovery phrase or a key of the profile.
 */

import { z } from 'zod';
import type { Preset } from '../../../core/dataset/import/preset.ts';
import { createDelegateHome, delegateGrantSchema, keepOnly } from '../../../core/features/delegates/creation.ts';
import { HomeStore } from '../../../core/platform/home/home-store.ts';
import { type CallContext, type Handlers, viewOfError } from '../../../core/platform/hosting/link.ts';
import type { Call, MemberEvents, MemberHost } from '../../../core/platform/member/work/member-context.ts';
import { wei } from '../../../core/platform/operations/shapes.ts';
import type { OperationName } from '../../../core/platform/operations/table.ts';
import { ReopeningProgram } from '../../../core/program/member/reopening-program.ts';
import { countUnsafePurchases } from '../../../core/program/member/unfinished-jobs.ts';
import { operations } from '../../../core/program/operations/table.ts';
import { savePreset } from '../../../core/trade/datasets/import-presets.ts';
import { collectingReporter } from '../collecting-report.ts';
import { homeConfig, operationHandlers, prepareHosting } from '../member-service.ts';
import type { StartedService, Surroundings } from '../service-process.ts';
import { aboutInProfile, copyHandlers, listingNames, withProfileIds } from './copy-handlers.ts';
import { addSampleFeed, sampleMachine } from './sample-machine.ts';
import { samplePresses } from './sample-presses.ts';
import { SimulatedSource } from './simulated-source.ts';

/** Empty unless the profile is the sample's owner. */
type SampleSources = Partial<Record<'machine' | 'presses', SimulatedSource>>;

const configShape = homeConfig.extend({
  /** The keys and identity that the profile has granted to a new delegate. If this is set, the process first creates its home from them. */
  grant: delegateGrantSchema.optional(),
  /** The file of readings that the sample machine replays. */
  sampleFile: z.string().nullable(),
});

export async function startDelegate(config: unknown, surroundings: Surroundings): Promise<StartedService> {
  const { grant, sampleFile, ...home } = configShape.parse(config);
  const { main, log } = surroundings;
  const { host, warnings, homeConfig, logError } = prepareHosting(home, surroundings);
  if (grant !== undefined) await createDelegateHome(homeConfig, grant);
  const store = await HomeStore.open(homeConfig.home, homeConfig.lock);
  const stopping = new AbortController();
  const call: Call = (name, request, caller = {}) => {
    const signal = AbortSignal.any([stopping.signal, caller.signal ?? stopping.signal]);
    return reopening.use((program) => program.call(name, request, { ...caller, signal }));
  };
  const reporter = collectingReporter(host, surroundings);
  const notify: MemberHost['notify'] = (event, value) => {
    const notice = value as MemberEvents['notice'];
    if (event !== 'notice' || notice.about.kind !== 'dataset') return reporter.host.notify(event, value);
    aboutInProfile(reopening, notice.about).then(
      (about) => host.notify('notice', { ...notice, about }),
      (error: unknown) => log(`a notice was not shown: ${viewOfError(error).code}`),
    );
  };
  let hasStarted = false;
  const reopening = new ReopeningProgram({ ...homeConfig, store }, { ...host, notify }, warnings, (error) => {
    if (!hasStarted) throw error;
    // Report the error and exit, so the supervisor starts a new process.
    main.notify('failed', viewOfError(error));
    setImmediate(() => process.exit(1));
  });
  const sample: SampleSources = {};
  if (sampleFile !== null) {
    sample.machine = new SimulatedSource(call, sampleMachine(sampleFile), log);
    sample.presses = new SimulatedSource(call, samplePresses, log);
  }
  const cancelCalls = async () => {
    stopping.abort();
    await Promise.all(Object.values(sample).map((source) => source.close()));
  };
  const stop = () => reopening.stop(cancelCalls).finally(() => store.close());
  try {
    await reopening.open();
    hasStarted = true;
    await reopening.renew(logError);
    for (const source of Object.values(sample)) source.begin();
    reporter.begin(call, stopping.signal);
    return { handlers: await createHandlers(reopening, call, sample), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/**
 * Returns the handlers for the main process's calls. A delegate has only one pseudonym (blockchain account), so that pseudonym is filled
 * into every request that names one. A stretch is a time range of a source's readings.
 */
async function createHandlers(reopening: ReopeningProgram, call: Call, sample: SampleSources): Promise<Handlers> {
  const pseudonyms = await reopening.use(async ({ member }) => member.openHome.pseudonyms);
  const { index: pseudonymIndex, address } = pseudonyms[0] as (typeof pseudonyms)[number];
  const cancelTask = (id: string) => reopening.use((program) => program.cancelTask(id));
  const names = Object.entries(operations).flatMap(([name, { runsIn, inDelegate }]) =>
    runsIn === 'delegate' || inDelegate ? [name as OperationName] : [],
  );
  const takesPseudonym = (name: OperationName) => 'pseudonymIndex' in (operations[name].request as z.ZodObject).shape;
  return {
    ...copyHandlers(reopening, call),
    ...operationHandlers(
      { call: withProfileIds(reopening, call), cancelTask },
      [
        ...names,
        ...listingNames,
        'share.make',
        'invitation.accept',
        'supply.accept',
        'customer.save',
        'person.partners',
        'person.names',
        'person.name',
      ],
      (name, request) => (takesPseudonym(name) ? { ...request, pseudonymIndex } : request),
    ),
    address: () => address,
    unsafePurchases: () => reopening.use(({ member }) => countUnsafePurchases(member)),
    keepOnly: (workingBalance: unknown) => reopening.use(({ member }) => keepOnly(member, BigInt(wei.parse(workingBalance)))),
    savePresets: async (presets: readonly Preset[]) => {
      for (const preset of presets) await reopening.use(({ member }) => savePreset(member.openHome.documents, preset));
    },
    tableOfStretch: async (value: unknown) => {
      const request = operations['source.import'].request.parse(value);
      const { requireFitInMessage, tableOfStretch } = await import('../../../core/features/feeds/selling/source-import.ts');
      return reopening.use(async ({ call, journalOf }) => {
        const { kind } = await call('source.get', { name: request.name });
        const stretch = await tableOfStretch(await journalOf(request.name), kind, request);
        return { ...stretch, table: requireFitInMessage(stretch.table) };
      });
    },
    setUpSample: async (price: unknown, { signal }: CallContext) => {
      await sample.machine?.setUp();
      await addSampleFeed(call, { price: wei.parse(price), pseudonymIndex }, signal);
    },
    startSamplePresses: () => sample.presses?.setUp(),
  };
}
