/**
 * The stages of `vouchsafe demo --authorities`, which shows a network that several companies run together.
 * Each company has an *authority*, a key service that holds one share of the network's secret.
 * The demo keeps trading while one authority fails and another lies, replaces both, and lets the authorities pay for a sale that the buyer
 * does not confirm. At the end of each stage, the demo lists the parties that could have read the data.
 */
import { join } from 'node:path';
import type { Hex } from '../base/bytes.ts';
import { DAY_SECONDS } from '../base/durations.ts';
import { english } from '../base/sentence.ts';
import type { OpenHome } from '../platform/member/home/open-home.ts';
import { networkIn } from '../platform/network-file/renewal.ts';
import { judgesOf } from '../platform/rules/authorities/judges.ts';
import { entityRoles } from '../platform/rules/chain/chain-reader.ts';
import { createMemberHome } from '../program/home/home-opening.ts';
import type { NetworkPlan } from '../program/operator/founding/creation.ts';
import { surveyAuthorities } from '../program/operator/inspection/authorities.ts';
import { advanceBuying } from '../program/policies/buyer.ts';
import { saveBought } from '../trade/buyer/purchases.ts';
import { publishRequest, saveRequestDraft } from '../trade/buyer/requests/publish-request.ts';
import { advanceTable, importTable } from '../trade/datasets/tables.ts';
import { playCeremony } from './ceremony.ts';
import { type Company, DemoCompanies, isWaiting } from './companies.ts';
import { advanceSale, draftSale } from './owner-steps.ts';
import { DataNotFitting, PRICE, requirementFor, tryOn } from './sale.ts';
import { demoImport, digestOf, digestOfSent, type StoryListener, type StoryPlan, whenVisible } from './story-parts.ts';

/** The starting balance of the owner and of the buyer, in wei. */
const FUNDS = 10n * PRICE;

interface DemoContext {
  readonly plan: StoryPlan;
  /** The first company's folder. */
  readonly home: string;
  readonly companies: DemoCompanies;
  readonly listener: StoryListener;
  /** The warnings that the owner and the buyer received about faulty authorities. */
  readonly warnings: string[];
}

interface TradeContext extends DemoContext {
  readonly owner: OpenHome;
  readonly buyer: OpenHome;
  readonly datasetId: Hex;
}

/** Runs all stages with `count` companies. @throws `DataNotFitting`, and the AppErrors of the steps */
export function playAuthorities(plan: StoryPlan, network: NetworkPlan, count: number, listener: StoryListener): Promise<void> {
  const companies = new DemoCompanies(network);
  const context: DemoContext = { plan, home: network.home, companies, listener, warnings: [] };
  return companies.run(async () => {
    listener.stage(1, `${count} companies create a network`);
    await companies.found(count);
    await checkAllHoldShares(context);
    await showReaders(context, ['the owner']);

    listener.stage(2, 'Join the network');
    await using homes = new AsyncDisposableStack();
    await playMembers(context, await admit(context, 'owner', homes), await admit(context, 'consumer', homes));
  });
}

async function playMembers(context: DemoContext, owner: OpenHome, buyer: OpenHome): Promise<void> {
  const { plan, companies, listener } = context;
  await showReaders(context, ['the owner']);

  listener.stage(3, 'Run a ceremony');
  const members = [
    { name: 'Ada', openHome: owner },
    { name: 'Carl', openHome: buyer },
  ];
  await playCeremony({ withOperator: (work) => companies.withOperator(work), members }, listener);
  await showReaders(context, ['the owner']);

  listener.stage(4, 'Trade');
  const { datasetId } = await importTable(owner, plan.data, demoImport);
  await advanceTable(owner, datasetId, { onState: (state) => listener.done(`the dataset is ${state}`) });
  const trading = { ...context, owner, buyer, datasetId };
  await sell(trading, { confirm: true });
  await showReaders(context);
  await playFailures(trading);
  await playVerdict(trading);
}

async function playFailures(trading: TradeContext): Promise<void> {
  const { companies, listener, warnings } = trading;
  const [liar, lost] = companies.present.slice(-2) as [Company, Company];
  const hasWarningAbout = ({ name }: Company) => warnings.some((warning) => warning.startsWith(name));

  listener.stage(5, `${lost.name} loses its computer`);
  await companies.lose(lost);
  await sell(trading, { confirm: true });
  listener.check(`the buyer got a warning about ${lost.name}`, hasWarningAbout(lost));
  await showReaders(trading);

  listener.stage(6, `${liar.name} lies`);
  await companies.corrupt(liar);
  await sell(trading, { confirm: true });
  listener.check(`the buyer got a warning about ${liar.name}`, hasWarningAbout(liar));
  await showReaders(trading);

  listener.stage(7, `The majority replaces ${liar.name} and ${lost.name}`);
  await companies.replace([liar, lost]);
  const { accounts } = await companies.state();
  listener.check('the contract lists neither of the two', !accounts.includes(liar.account) && !accounts.includes(lost.account));
  await checkAllHoldShares(trading);
  await showReaders(trading);
}

async function playVerdict(trading: TradeContext): Promise<void> {
  const { companies, listener, buyer } = trading;
  listener.stage(8, 'Judge a sale that the buyer does not confirm');
  const offerId = await sell(trading, { confirm: false });
  const judge = (home?: string) => companies.withOperator((operator) => operator.judge(offerId, true), home);
  const { network } = await networkIn(trading.home);
  const { days } = judgesOf(network);
  listener.check(`during the first ${days} days, the judges wait for a complaint`, (await judge()) === 'waiting');
  await companies.skip(days * DAY_SECONDS + 60, buyer.keysOf(0).account);
  listener.done(`the demo moves the validators' clocks forward by ${days} days`);
  for (const { home } of companies.present) await judge(home);
  listener.done('each judge asks the others, and none has a complaint');
  await companies.skip(3600 + 60, buyer.keysOf(0).account);
  listener.done('an hour later, they ask again');
  for (const { name, home } of companies.present) {
    const isSent = !(await isWaiting(judge(home)));
    listener.done(`${name} agrees to pay the owner, and ${isSent ? 'sent the verdict' : 'waits for other judges'}`);
    if (isSent) break;
  }
  const ended = await whenVisible(
    () => buyer.trade.offer(offerId),
    ({ state }) => state === 'paid',
  );
  listener.check('the verdict paid the owner', ended?.state === 'paid');
  listener.check('no judge received the keys', !companies.hasComplaint());
  await showReaders(trading);
}

/** Publishes a new request, sells the dataset to the buyer, and returns the offer's id. */
async function sell({ plan, listener, owner, buyer, datasetId }: TradeContext, { confirm }: { confirm: boolean }): Promise<bigint> {
  const deadline = Number(await buyer.trade.timeSeconds()) + 7 * DAY_SECONDS;
  const terms = { price: PRICE.toString(), deadline, exclusiveUntil: 0, everyReading: false };
  const { requestId } = await saveRequestDraft(buyer, await requirementFor(plan), terms, 0);
  await publishRequest(buyer, requestId);
  await whenVisible(() => owner.trade.request(requestId));
  const trial = await tryOn(owner, requestId, datasetId);
  const positions = trial.slots.map(({ position }) => position ?? 0);
  if (!trial.holds) throw new DataNotFitting(trial, requestId, datasetId, positions);
  const { offerId } = await draftSale(owner, requestId, datasetId);
  await advanceSale(owner, offerId);
  listener.done('the buyer published a request, and the owner offered the data with a proof');
  await whenVisible(() => buyer.trade.offer(BigInt(offerId)));
  await advanceBuying(buyer, BigInt(offerId), { buy: true, confirm });
  const copy = join(plan.folder, `received-${requestId.slice(2, 10)}.csv`);
  await saveBought(buyer, offerId, copy);
  listener.check('the received file equals the sent one', (await digestOf(copy)) === (await digestOfSent(plan, owner, datasetId)));
  return BigInt(offerId);
}

/** Creates a member, approves its application, sends it coins and enrols it. `homes` closes the member's home. */
async function admit(context: DemoContext, role: 'owner' | 'consumer', homes: AsyncDisposableStack): Promise<OpenHome> {
  const { plan, companies, listener, warnings } = context;
  const name = role === 'owner' ? 'owner' : 'buyer';
  const { openHome } = await createMemberHome({
    home: join(plan.folder, role),
    lock: plan.lock,
    networkFile: (await networkIn(context.home)).text,
    onFaultyAuthority(_, warning) {
      warnings.push(english(warning));
      listener.done(`warning for the ${name}: ${english(warning)}`);
    },
  });
  const { address } = homes.use(openHome).keysOf(0).account;
  const { applicationId } = await openHome.membership.apply({ name, contact: `${name}@example.org`, roles: entityRoles[role] });
  for (const { home } of companies.present) await companies.withOperator((operator) => operator.decide(applicationId, 'approve', ''), home);
  await companies.agreeTo(companies.withOperator((operator) => operator.fund(address, FUNDS)));
  await openHome.membership.enrol(1);
  listener.check(`a majority enrolled the ${name} as ${address}`, (await whenVisible(() => openHome.chain.entity(address))) !== null);
  return openHome;
}

async function checkAllHoldShares({ home, listener }: DemoContext): Promise<void> {
  const { members } = await surveyAuthorities(home);
  listener.check(
    `each company holds a share: ${members.map(({ name }) => name).join(', ')}`,
    members.every(({ hasShare }) => hasShare),
  );
}

async function showReaders({ companies, listener }: DemoContext, members = ['the owner', 'the buyer']): Promise<void> {
  const { threshold, accounts } = await companies.state();
  listener.done(
    `Who could have read the data: ${members.join(', ')}. Together, ${threshold} of the ${accounts.length} companies can remove only the outer encryption.`,
  );
}
