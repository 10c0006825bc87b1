/**
 * Fills the catalogue of the network that "Try with sample data" creates.
 * The dataset of the sample's owner, Ada, gets a price, and her simulated machine gets a feed.
 * This happens only at the user's request, because nothing may go on sale by itself.
 */
import { createQueue } from '../../../core/base/task-queue.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import type { ResponseOf } from '../../../core/platform/operations/table.ts';
import { sampleData } from '../../views.ts';
import type { MainPorts } from '../main-ports.ts';
import type { MainWindow } from '../windows/windows.ts';
import type { Delegates } from './delegates.ts';
import type { Profiles } from './profiles.ts';
import { sampleDatasetName, showNamesOf } from './sample.ts';

interface SampleMarketPorts extends MainPorts {
  readonly profiles: Profiles;
  readonly delegates: Delegates;
  readonly window: MainWindow;
}

const datasetPrice = (sampleData.coins * 10n ** 18n).toString();
/** 0.1 coins. */
const periodPrice = 10n ** 17n;

const mutex = createQueue();

/** Fills the catalogue of the active profile's network. Does nothing outside the sample, or if the catalogue was filled before. */
export function startSampleMachine(ports: SampleMarketPorts, context: CallContext): Promise<void> {
  const { installation, profiles } = ports;
  const network = installation.profile(profiles.activeId()).networkId;
  return mutex(async () => {
    const owner = installation.state.profiles.find(({ sampleMachine, networkId }) => sampleMachine === 'wanted' && networkId === network);
    if (owner !== undefined) await fill(ports, owner.id, context);
  });
}

/** Sets up the sample feed and the sample listing. It is safe to call this again after a failure. */
async function fill(ports: SampleMarketPorts, owner: string, context: CallContext): Promise<void> {
  const { services, installation, delegates, window } = ports;
  const notify = () => window.notify('data.changed', { topics: ['catalogue', 'listings', 'sources', 'feeds', 'people'] });
  const delegate = await delegates.of(owner);
  await delegates.funded(owner, { feed: 'sample', price: periodPrice }, () =>
    services.call(delegate, 'setUpSample', String(periodPrice), context),
  );
  await showNamesOf(ports, owner);
  notify();
  await listDataset(ports, owner, context);
  installation.updateProfile(owner, { sampleMachine: 'made' });
  notify();
}

/** Lists the sample dataset for sale, unless the user has renamed it, deleted it, or already given it a price. */
async function listDataset({ services, profiles }: SampleMarketPorts, owner: string, context: CallContext): Promise<void> {
  const vault = await profiles.startVault(owner);
  const { items } = await services.call<ResponseOf<'dataset.list'>>(vault, 'dataset.list', {});
  const datasetId = items.find(({ name }) => name === sampleDatasetName)?.datasetId;
  if (datasetId === undefined) return;
  if ((await services.call<ResponseOf<'listing.mine'>>(vault, 'listing.mine', { datasetId })).items.length > 0) return;
  const description = 'One week of real temperature readings from a part of a large industrial machine.';
  const listing = {
    datasetId,
    title: sampleDatasetName,
    description,
    keywords: ['sample'],
    price: datasetPrice,
    preview: 'chart',
    admits: 'all',
  };
  await services.call(vault, 'listing.add', { ...listing, checkOnDelivery: true }, context);
}
