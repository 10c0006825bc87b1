/**
 * Adds a fleet to "Try with sample data". The buyer, Carl, is the maker, and invites two plants of the owner, Ada.
 * Only the presses are simulated. All other steps are the operations that a real maker and a real customer call.
 */
import { mkdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AppError } from '../../../core/base/app-error.ts';
import { verbatim } from '../../../core/base/sentence.ts';
import { createQueue } from '../../../core/base/task-queue.ts';
import { type Template, templateText } from '../../../core/features/feeds/rules/template.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import type { Call } from '../../../core/platform/member/work/member-context.ts';
import { writing } from '../../../core/platform/system/atomic-file.ts';
import { sampleFleet } from '../../views.ts';
import type { Invitations } from '../links/invitations.ts';
import type { Delegates } from './delegates.ts';
import type { SamplePorts } from './sample.ts';

interface Ports extends SamplePorts {
  readonly delegates: Delegates;
  readonly invitations: Invitations;
}

const { name, source, customers, oilLimit } = sampleFleet;

/** Periods and rows are shorter than a real fleet's, so that a visitor sees the chart grow. */
const template: Template = {
  name,
  columns: [
    { title: 'Oil', unit: 'Cel', kind: 'number' },
    { title: 'Pressure', unit: 'bar', kind: 'number' },
  ],
  cadence: { periodSeconds: 900, zone: null, every: { ms: 10_000, take: 'mean' } },
  promise: {
    between: [
      { title: 'Oil', low: '20', high: String(oilLimit) },
      { title: 'Pressure', low: '150', high: '210' },
    ],
    minRows: 1,
    coverage: null,
    maxGapSeconds: null,
  },
  everyReading: false,
  recordWithinSeconds: null,
};

const mutex = createQueue();

/**
 * Sets up the fleet, with the active profile as its maker. Every step is safe to repeat, so a second call only completes the fleet.
 * @throws AppError `REQUEST_INVALID` unless the active profile is a buyer in the sample's network
 */
export function addSampleFleet(ports: Ports, context: CallContext): Promise<void> {
  const { installation, profiles, appFolders } = ports;
  const { id, networkId, roles } = installation.profile(profiles.activeId());
  const owner = installation.state.profiles.find((profile) => profile.sampleMachine !== null && profile.networkId === networkId);
  if (networkId === null || owner === undefined || owner.id === id || !roles.includes('consumer')) throw notInSample();
  return mutex(() => setUp(ports, { maker: id, owner: owner.id, folder: appFolders.sampleFleet(networkId) }, context));
}

async function setUp(ports: Ports, { maker, owner, folder }: Record<'maker' | 'owner' | 'folder', string>, context: CallContext) {
  const { services, installation, profiles, delegates, invitations } = ports;
  const silent = { signal: context.signal, onProgress: () => undefined };
  const connect = (service: string): Call => {
    return (operation, request) => services.call(service, operation, request, silent);
  };
  context.onProgress({ step: 'sample-fleet', fraction: 0 });
  const callMaker = connect(await delegates.of(maker));
  const callOwner = connect(await delegates.of(owner));
  const callOwnerVault = connect(await profiles.startVault(owner));
  // Both plants have the owner's address. Without a name of its own, that address would appear everywhere as the first plant.
  const { delegate: address, name: ownerName } = installation.profile(owner);
  await services.call(await profiles.startVault(maker), 'person.name', { address, name: ownerName, ofShare: true });
  await writing(folder, () => mkdir(folder, { recursive: true, mode: 0o700 }));
  await callMaker('fleet.create', { name, template: templateText(template), path: join(folder, 'table') });
  await services.call(await delegates.of(owner), 'startSamplePresses', {}, silent);

  for (const [index, { customer, machines }] of customers.entries()) {
    context.onProgress({ step: 'sample-fleet', fraction: (index + 1) / (customers.length + 1), detail: verbatim(customer) });
    const acceptance = await invite(callMaker, { customer, from: installation.profile(maker).name, path: join(folder, 'invitation') });
    const { supplyId } = await callOwnerVault('supply.accept', { ...acceptance, viaDelegate: true });
    await invitations.handOver(owner);
    await delegates.funded(owner, null, () => supplyMachines(callOwner, supplyId, machines));
    await callMaker('customer.refresh', { name });
  }
}

/** Returns the text of a customer's invitation, and the code that a real maker would give by phone. */
async function invite(callMaker: Call, file: Record<'customer' | 'from' | 'path', string>) {
  await callMaker('customer.invite', { name, customer: file.customer });
  const { code, path } = await callMaker('customer.save', { name, ...file });
  const invitation = await readFile(path, 'utf8');
  await rm(path);
  return { invitation, code };
}

async function supplyMachines(callOwner: Call, supply: string, machines: readonly string[]): Promise<void> {
  for (const machine of machines) {
    const columns = template.columns.map(({ title, unit }) => ({ title, unit, series: `${machine}.${title.toLowerCase()}` }));
    await callOwner('supply.add', { supply, machine, source, columns, fromMs: 0 });
  }
  const supplied = await callOwner('supply.status', { supply, isOn: true });
  for (const { name: machine, feed } of supplied.machines)
    if (machines.includes(machine)) await callOwner('feed.change', { name: feed, graceSeconds: 2, keepDays: 7 });
}

function notInSample(): AppError {
  return new AppError('REQUEST_INVALID', {
    what: 'Only the buyer of the sample can add the sample fleet.',
    consequence: 'Nothing was done.',
    remedy: 'Switch to that profile, and try again.',
  });
}
