/** Compares what `node status` says with a trial trade: a new dataset is stored, recorded, ordered, delivered and paid. */
import { writeFileSync } from 'node:fs';
import { isAppError } from '../../../core/base/app-error.ts';
import { english } from '../../../core/base/sentence.ts';
import type { Company } from './company.ts';
import { COIN } from './network.ts';
import { Violation } from './story.ts';
import { happensSoon, MINUTE_MS } from './time.ts';
import { POLL_TICK_MS, RETRY_TICK_MS, settle, type World } from './world.ts';

/** Returns why the trade fails, or null. The plant's members trade, because their computers have no faults. */
async function trialFailure(world: World): Promise<string | null> {
  const { network, plant, story, tradedDespite } = world;
  // On a stopped chain, the members' steps would wait for ever.
  if (!(await network.makesBlocks())) return 'the chain makes no block';
  story.add(`a trial trade begins while ${conditionOf(world)}`);
  await settle(world, POLL_TICK_MS, 1);
  try {
    const path = `${plant.owner.home}-trial.csv`;
    writeFileSync(path, `time,parts\n${new Date().toISOString()},1\n${new Date(Date.now() + 1000).toISOString()},2\n`);
    const { datasetId } = await plant.owner.call('dataset.import', { path, columns: null, pseudonymIndex: 0 });
    const terms = { price: String(COIN / 10n), checkOnDelivery: true, admits: 'all' } as const;
    const { link, listingId } = (await plant.owner.call('listing.add', { ...terms, datasetId, keywords: [] })).priced;
    await plant.buyer.call('order.place', { listing: link, price: terms.price, pseudonymIndex: 0, waitSeconds: 0 });
    const order = async () => (await plant.buyer.call('order.list', { listingId })).items[0];
    await settle(world, POLL_TICK_MS, 1);
    if ((await order())?.state !== 'paid') await settle(world, RETRY_TICK_MS, 2);
    const { state, reason } = (await order()) ?? {};
    if (state !== 'paid' || reason) return `an order is ${state}: ${reason ? english(reason) : 'no reason is given'}`;
    await plant.owner.call('listing.end', { listingId });
  } catch (error) {
    if (!isAppError(error)) throw error;
    return `${error.code} ${error.text.what}`;
  }
  tradedDespite.add(conditionOf(world));
  return null;
}

function conditionOf({ network }: World): string {
  return `${network.faults.join(' and ') || 'no node has a fault'}, under network file ${network.held.network.serial}`;
}

/** Switches the node off even after a no, because the others' status must then say what follows. */
export async function askAndSwitchOff(world: World, company: Company): Promise<void> {
  const { answer, reasons } = (await company.status()).switchOff;
  world.story.add(`${company.name} switches off after the answer "${answer}": ${reasons.map((reason) => english(reason)).join(' ')}`);
  await company.stop();
  await world.network.awaitConnections();
  const failure = answer === 'no' ? null : await trialFailure(world);
  if (failure !== null) throw Violation.of('a yes to switching off leaves trading alive', [`${conditionOf(world)}: ${failure}`]);
  await checkStatus(world);
}

/** Unless every company's status says that trading has stopped, a trade must succeed. Each set of faults gets one trial. */
export async function checkStatus(world: World): Promise<void> {
  const { network, plant, story, tradedDespite } = world;
  if (world.isFleetAlone || network.faults.length === 0 || plant.owner.link.isDown || tradedDespite.has(conditionOf(world))) return;
  for (const company of network.running) {
    const { trading } = await company.status();
    if (trading === 'stopped') continue;
    const failure = await trialFailure(world);
    if (failure === null) return;
    const claim = `${company.name} calls trading ${trading} while ${conditionOf(world)}`;
    throw Violation.of('the status says when trading is impossible', [`${claim}: ${failure}`]);
  }
  story.add(`each status says that trading has stopped while ${conditionOf(world)}`);
}

/** Nobody trades meanwhile, so only the probes can find the fault. Each status must name it, also that of the faulty node. */
export async function requireShownFault(world: World, faulty: Company, cause: RegExp): Promise<void> {
  world.time.skip(MINUTE_MS);
  for (const company of world.network.running) {
    let shown = '';
    const isShown = async () => {
      const { companies, findings, switchOff } = await company.status();
      const state = companies.find(({ name }) => name === faulty.name)?.state;
      const causes = findings.filter((finding) => finding.company === faulty.name).map(({ what }) => english(what));
      shown = `${company.name} calls ${faulty.name} ${state}, with the answer "${switchOff.answer}" to switching off: ${causes.join(' ')}`;
      return state !== 'working' && causes.some((what) => cause.test(what)) && (company === faulty || switchOff.answer === 'no');
    };
    if (!(await happensSoon(isShown, MINUTE_MS))) throw Violation.of('each status names the fault of a quiet node', [shown]);
  }
}

/** A status that always warned would pass the checks above. */
export async function* falseWarnings({ network }: World) {
  await network.awaitConnections();
  for (const company of network.companies) {
    const { trading, switchOff } = await company.status();
    if (trading !== 'possible') yield `${company.name} calls trading ${trading}`;
    if (switchOff.answer === 'no') yield `${company.name} may not switch off: ${switchOff.reasons.map((reason) => english(reason))}`;
    for (const task of company.scheduler.blockedTasks()) yield `${company.name} has a blocked task: ${JSON.stringify(task)}`;
  }
}
