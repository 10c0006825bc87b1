/**
 * The stages of `vouchsafe demo --companies 4`, which shows that a network outlives its first founder.
 * Four companies found a network, and each runs a *node* with its part of the services. An owner sells a machine's readings hour by hour.
 * Then a fifth company joins, the first founder goes offline and is removed, and a new member can still buy an old hour.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Hex } from '../base/bytes.ts';
import { majorityOf } from '../base/quorums.ts';
import { providerOf } from '../platform/chain/connection/connect.ts';
import { askValidators } from '../platform/chain/validators/epoch-reader.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import { companyNetwork } from '../platform/network-file/renewal.ts';
import { entityRoles } from '../platform/rules/chain/chain-reader.ts';
import { poll } from '../platform/system/polling.ts';
import { createMemberHome } from '../program/home/home-opening.ts';
import { buyFirstHour, sellFeed, withPrograms } from './feed.ts';
import type { NodeOperators } from './node-operators.ts';
import type { StoryListener, StoryPlan } from './story-parts.ts';

const FOUNDING_COMMANDS_MAX = 10;
const STARTING_COINS = 20n;
const founders = ['Alder', 'Birch', 'Cedar', 'Dogwood'];
export const remainingCompanies = ['Birch', 'Cedar', 'Dogwood', 'Elm'];

export interface NodeStory extends Pick<StoryPlan, 'folder' | 'lock'> {
  readonly operators: NodeOperators;
  readonly listener: StoryListener;
}

/** Runs all stages, and leaves the nodes running. @throws the AppErrors of the steps */
export async function playNodes(story: NodeStory): Promise<void> {
  const { folder, operators, listener } = story;
  listener.stage(0, 'Four companies found a network');
  const addresses = await Array.fromAsync(founders, (company) => operators.up(company));
  await operators.change('Alder', ['node', 'found', ...addresses.slice(1)], founders.slice(1));
  listener.check(`the founding took ${operators.commands} commands and one round of approval`, operators.commands <= FOUNDING_COMMANDS_MAX);
  await checkLayout(story, founders);

  await withPrograms(story.lock, listener, async (startProgram) => {
    listener.stage(1, 'Two members join');
    const owner = await startProgram(await admit(story, founders, 'owner', entityRoles.owner));
    const buyer = await startProgram(await admit(story, founders, 'buyer', entityRoles.consumer));
    const feed = await sellFeed(folder, owner, buyer, listener);

    listener.stage(7, 'A fifth company joins');
    await operators.change('Alder', ['node', 'add', await operators.up('Elm')], ['Birch', 'Cedar', 'Elm']);
    await checkLayout(story, [...founders, 'Elm']);

    listener.stage(8, 'The first founder is switched off for good, and removed');
    await operators.switchOff('Alder');
    await operators.change('Birch', ['node', 'remove', 'Alder'], ['Cedar', 'Elm']);
    await checkLayout(story, remainingCompanies);

    listener.stage(9, 'A new member buys an old period');
    const newcomer = await startProgram(await admit(story, remainingCompanies.toReversed(), 'newcomer', entityRoles.consumer));
    await buyFirstHour(folder, newcomer, feed, listener);
  });
}

/**
 * Checks that each of `companies` runs one service of each kind, and that only their majority can change the validators.
 * Uses the first company's network file, and the verified list of validators.
 */
export async function checkLayout({ operators, listener }: NodeStory, companies: readonly string[]): Promise<void> {
  const { network } = await companyNetwork(operators.homeOf(companies[0] as string));
  const { nodes = [], authorities, proxies, chain } = network;
  const provider = providerOf(network);
  const epoch = await askValidators(provider, network).finally(() => provider.destroy());
  const owners = [
    (authorities?.members ?? []).map(({ name }) => name),
    epoch.validators.map((group) => nodes.find(({ validators }) => group.every(({ key }) => validators.includes(key as Hex)))?.name),
    proxies.map(({ signingKey }) => nodes.find(({ storage }) => storage.includes(signingKey))?.name),
    chain.rpcUrls.map((endpoint) => nodes.find(({ url }) => endpoint.startsWith(`${url}/`))?.name),
  ];
  listener.check(
    `${companies.join(', ')} each run one authority, group of validators, storage node and chain endpoint`,
    owners.every((names) => isDeepStrictEqual(names.toSorted(), companies.toSorted())),
  );
  listener.check('only a majority of them can change the validators', epoch.authorities === authorities?.contract);
}

/**
 * Creates a member from the first company's network file.
 * Just enough companies for a majority, taken from the start of `companies`, approve the member and its starting coins.
 */
export async function admit(story: NodeStory, companies: readonly string[], name: string, roles: number): Promise<OpenHome> {
  const { folder, lock, operators, listener } = story;
  const networkFile = await readFile(join(operators.homeOf(companies[0] as string), 'network.json'), 'utf8');
  const { openHome } = await createMemberHome({ home: join(folder, name), lock, networkFile });
  try {
    const { applicationId } = await openHome.membership.apply({ name, contact: `${name}@example.org`, roles });
    for (const company of companies.slice(0, majorityOf(companies.length)))
      await operators.run(company, ['member', 'approve', applicationId, '--coins', String(STARTING_COINS)]);
    await openHome.membership.enrol(1);
    const { address } = openHome.keysOf(0).account;
    const wei = await poll(async () => (await openHome.coins(address)) || undefined, { everyMs: 500, forMs: 5 * 60_000 });
    listener.check(`the ${name} is a member, and has ${STARTING_COINS} coins`, wei === STARTING_COINS * 10n ** 18n);
    return openHome;
  } catch (error) {
    await openHome.close();
    throw error;
  }
}
