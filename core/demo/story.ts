/**
 * Runs `vouchsafe demo`, one whole trade, against live services. Here, the owner and the buyer join the network and verify it.
 * sale.ts has the trade. Every stage checks the existing state first, so an interrupted run resumes and repeats nothing.
 */

import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fallBackTo } from '../base/app-error.ts';
import { HomeStore } from '../platform/home/home-store.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import { entityRoles } from '../platform/rules/chain/chain-reader.ts';
import { createMemberHome, unlockMemberHome } from '../program/home/home-opening.ts';
import { asOperator } from '../program/operator/as-operator.ts';
import { playQuality } from './quality.ts';
import { playSale } from './sale.ts';
import { type StoryListener, type StoryPlan, whenVisible } from './story-parts.ts';

const ETHER = 10n ** 18n;
/** The starting balance of the owner and of the buyer, in wei. */
const FUNDS = 20n * ETHER;

type DemoFolder = Pick<StoryPlan, 'folder' | 'lock'>;

/** Runs all stages. @throws `DataNotFitting`, and AppErrors of the steps */
export async function playStory(plan: StoryPlan, listener: StoryListener): Promise<void> {
  listener.stage(0, 'Join the network');
  listener.done('Ada owns sensor data, and Carl wants to buy some. Only the key service learns their real names.');
  const names = plan.names ?? { owner: 'Ada Owner', consumer: 'Carl Buyer' };
  await using owner = await setUpMember(plan, 'owner', names.owner, entityRoles.owner, listener);
  await using consumer = await setUpMember(plan, 'consumer', names.consumer, entityRoles.consumer, listener);

  listener.stage(0, 'Check the network');
  const { parametersHash } = owner.network.pkg;
  await owner.checkNetwork();
  listener.check('the chain, the contracts and the verifying keys match the network file', true);
  listener.check(
    'the chain and the network file have the same hash of the public parameters',
    (await owner.chain.parametersHash()) === parametersHash,
  );

  const sale = await playSale(plan, owner, consumer, listener);
  if (plan.tests !== undefined) await playQuality(plan, sale, owner, listener);
}

/** Opens or creates a person's home, then completes any missing steps: application, approval, funding, enrolment. */
export async function setUpMember(
  plan: DemoFolder,
  folder: string,
  name: string,
  roles: number,
  listener: StoryListener,
): Promise<OpenHome> {
  const home = join(plan.folder, folder);
  const networkHome = join(plan.folder, 'network');
  const access = { networkHome, lock: plan.lock };
  const openHome = await openOrCreateHome(home, plan, await readFile(join(networkHome, 'network.json'), 'utf8'));
  try {
    const { address } = openHome.keysOf(0).account;
    // Fund the account first, because enrolment costs coins on a chain with fees.
    if ((await openHome.coins(address)) < FUNDS / 4n) await asOperator(access, (operator) => operator.fund(address, FUNDS));
    if (openHome.pseudonyms.length === 0) {
      const { applicationId, state } = await openHome.membership.apply({ name, contact: `${folder}@example.org`, roles });
      if (state === 'pending') await asOperator(access, (operator) => operator.decide(applicationId, 'approve', ''));
      await openHome.membership.enrol(1);
    }
    const entity = await whenVisible(() => openHome.chain.entity(address));
    // The message below omits the real name, because only the key service (PKG) may know which person is behind a pseudonym.
    const role = roles === entityRoles.owner ? 'owner' : 'buyer';
    listener.check(`the chain knows the ${role} only by the pseudonym ${address}`, entity !== null && (entity.roles & roles) === roles);
    return openHome;
  } catch (error) {
    await openHome.close();
    throw error;
  }
}

async function openOrCreateHome(home: string, { lock }: DemoFolder, networkFile: string): Promise<OpenHome> {
  if (await HomeStore.exists(home)) {
    const opened = await unlockMemberHome({ home, lock }).catch(fallBackTo(undefined, 'HOME_NOT_A_PARTICIPANT'));
    if (opened !== undefined) return opened;
    // `HOME_NOT_A_PARTICIPANT` means that an earlier run was interrupted while it joined the network.
    // The home then contains nothing of value, so delete it.
    await rm(home, { recursive: true });
  }
  return (await createMemberHome({ home, lock, networkFile })).openHome;
}
