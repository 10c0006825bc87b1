/**
 * Sets up "Try with sample data": a local network, an owner with real readings and a made-up stuck sensor, and a buyer. Both get coins.
 * The app shows their recovery phrases only when the user asks to see them (`phraseUnseen`).
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { networkDefaults } from '../../../core/base/defaults.ts';
import { withStuckSensor } from '../../../core/demo/stuck-sensor.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import { writing } from '../../../core/platform/system/atomic-file.ts';
import type { ResponseOf } from '../../ipc-contract.ts';
import { sampleData, sampleNetworkName } from '../../views.ts';
import { sampleFile } from '../folders.ts';
import { markUnfinished } from '../installation/unfinished-folders.ts';
import type { MainPorts } from '../main-ports.ts';
import { type Networks, scaled } from '../networks/networks.ts';
import type { Profiles } from './profiles.ts';

/** The number of sample rows that the owner gets. This many rows are enough to explore the app, and they can be proved in a minute. */
const sampleRows = 2000;
export const sampleDatasetName = 'Machine temperature';
const stuckDatasetName = 'Stuck sensor (made up)';
const sampleCompany = 'Ada Machines Ltd';

export interface SamplePorts extends Omit<MainPorts, 'log'> {
  readonly networks: Networks;
  readonly profiles: Profiles;
}

/**
 * Sets up the sample. If the set-up is cancelled, fails or is interrupted, the app removes the partial sample.
 * A retry therefore creates no duplicates.
 */
export async function trySample(ports: SamplePorts, context: CallContext): Promise<ResponseOf<'profile.trySample'>> {
  const plan = { name: sampleNetworkName, ...networkDefaults, withQualityKey: true };
  const network = await ports.networks.create(plan, scaled(context, 0, 0.5));
  ports.installation.update({ unfinishedSample: network });
  try {
    const people = await createSampleProfiles(ports, network, context);
    ports.installation.update({ unfinishedSample: null });
    return people;
  } catch (error) {
    await ports.profiles.removeWithNetwork(network);
    ports.installation.update({ unfinishedSample: null });
    throw error;
  }
}

/**
 * Cleans up at startup if the sample's set-up was interrupted.
 * Removes the sample's network and profiles from the installation file, and marks their folders for removal.
 */
export function forgetUnfinishedSample({ installation, appFolders }: Pick<SamplePorts, 'installation' | 'appFolders'>): void {
  const { unfinishedSample, networks, profiles, activeProfile } = installation.state;
  if (unfinishedSample === null) return;
  const others = profiles.filter(({ networkId }) => networkId !== unfinishedSample);
  for (const profile of profiles) if (!others.includes(profile)) markUnfinished(appFolders.profile(profile.id));
  markUnfinished(appFolders.network(unfinishedSample));
  installation.update({
    networks: networks.filter(({ id }) => id !== unfinishedSample),
    profiles: others,
    activeProfile: others.some(({ id }) => id === activeProfile) ? activeProfile : (others[0]?.id ?? null),
    unfinishedSample: null,
  });
}

/** Creates the buyer Carl and the owner Ada, and imports Ada's readings. */
async function createSampleProfiles(ports: SamplePorts, network: string, context: CallContext): Promise<ResponseOf<'profile.trySample'>> {
  const { services, installation, networks, profiles, appFolders } = ports;
  const networkFile = await networks.networkFile(network);
  const person = { networkFile, ownNetwork: network, phrase: 'unseen', contact: 'sample' } as const;
  const consumer = await profiles.make({ ...person, name: 'Carl', realName: 'Carl', roles: ['consumer'] }, scaled(context, 0.5, 0.7));
  const owner = await profiles.make({ ...person, name: 'Ada', realName: 'Ada', roles: ['owner'] }, scaled(context, 0.7, 0.9));
  context.onProgress({ step: 'import', fraction: 0.9 });
  await nameOwner(ports, network, owner);
  const vault = await profiles.startVault(owner);
  const importLines = async (name: string, fileName: string, lines: readonly string[], from: number) => {
    const path = await writeCsv(appFolders.sample, fileName, lines);
    await services.call(vault, 'dataset.import', { path, name, columns: null, pseudonymIndex: 0 }, scaled(context, from, from + 0.05));
  };
  const lines = await sampleLines();
  // The real readings come last, because the lists show the newest dataset first.
  await importLines(stuckDatasetName, sampleData.files[1], withStuckSensor(lines), 0.9);
  await importLines(sampleDatasetName, sampleData.files[0], lines, 0.95);
  context.onProgress({ step: 'import', fraction: 1 });
  installation.updateProfile(owner, { sampleMachine: 'wanted' });
  installation.update({ activeProfile: owner });
  return { owner, consumer };
}

/** Gives the sample's owner a confirmed company name: requests the name, confirms it as the operator, and publishes it. */
async function nameOwner(ports: SamplePorts, networkId: string, owner: string): Promise<void> {
  const { services, networks, profiles } = ports;
  const vault = await profiles.startVault(owner);
  const request = { name: sampleCompany, pseudonyms: [0], delegates: [] };
  await services.call(vault, 'naming.request', request);
  const { applicationId } = await services.call<{ applicationId: string }>(vault, 'summary', {});
  const decision = { networkId, applicationId, name: sampleCompany, outcome: 'confirm', reason: '' };
  await services.call(await networks.operatorOf(networkId), 'ownNetwork.decideName', decision);
  await services.call(vault, 'naming.request', request);
  await showNamesOf(ports, owner);
}

/** Makes the sample's other profiles read the names now. They would otherwise show the owner as unnamed for ten minutes. */
export async function showNamesOf(
  { services, installation, profiles }: Pick<SamplePorts, 'services' | 'installation' | 'profiles'>,
  owner: string,
): Promise<void> {
  for (const { id, networkId } of installation.state.profiles)
    if (id !== owner && networkId === installation.profile(owner).networkId)
      await services.call(await profiles.startVault(id), 'person.confirmed', { refresh: true });
}

/** Returns the sample's first rows, with descriptive column titles. */
async function sampleLines(): Promise<string[]> {
  const lines = (await readFile(sampleFile, 'utf8')).split(/\r?\n/, 1 + sampleRows);
  return lines.with(0, `Time,${sampleData.column}`);
}

/** Returns the path of the new file. @throws AppError `DISK_FULL`, `DISK_NOT_WRITABLE` */
async function writeCsv(folder: string, name: string, lines: readonly string[]): Promise<string> {
  const path = join(folder, name);
  await writing(path, async () => {
    await mkdir(folder, { recursive: true });
    await writeFile(path, `${lines.join('\n')}\n`);
  });
  return path;
}
