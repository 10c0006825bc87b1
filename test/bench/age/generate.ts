/**
 * Adds generated sales to a copy of the seed. They are copies of its real sales, with valid ids, transactions, receipts and certificates.
 * The buyer has a third of them. As after a year, the owner has deleted three quarters of the periods. Unlike real sales:
 * - They repeat the proofs and key shares. A validator can copy their blocks but not execute them, and a buyer cannot fetch them again.
 * - Repeated proofs compress well, so a real ledger is larger. Repeated summaries save an index about 65 bytes a sale.
 * - They repeat 60 rows of four series. The buyer keeps no table.
 * - They are all paid in one second, so one statement holds them all.
 */
import { globSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Hex } from '../../../core/base/bytes.ts';
import { unlockMemberHome } from '../../../core/program/home/home-opening.ts';
import { openChain } from './chain.ts';
import { copyFolder } from './folders.ts';
import { changeDocuments, openMemberHome, openStorageHome, withoutDeleted } from './homes.ts';
import { periodBefore, type Template, templatesOf } from './periods.ts';
import { lock } from './programs.ts';
import { buyers } from './seed.ts';

const PERIODS_AT_ONCE = 1000;
/** After a year, this share of the periods is older than the default retention of 90 days. */
const DELETED_SHARE = 0.75;

/** The sales are rounded up to whole periods. */
export async function generate(folder: string, sales: number): Promise<void> {
  // An open home is locked and may change, so we read the templates from copies.
  const copies = join(folder, 'templates');
  const open = (name: string) => {
    copyFolder(join(folder, name), join(copies, name));
    return unlockMemberHome({ home: join(copies, name), lock });
  };
  const members = await Promise.all([open('owner'), ...buyers.map(open)]);
  const [owner] = members;
  const accounts = new Map<Hex, Uint8Array>(members.map(({ keysOf }) => [keysOf(0).account.address, keysOf(0).account.privateKey]));
  const chain = await openChain(folder, accounts);
  const templates = await templatesOf(owner, chain.offers);
  const storage = globSync('*/proxy-*/proxy.sqlite', { cwd: folder }).map((file) => openStorageHome(join(folder, dirname(file))));
  const fillers = [
    chain,
    ...storage,
    withoutDeleted(await openMemberHome(join(folder, 'owner'))),
    await openMemberHome(join(folder, 'buyer')),
  ];

  const count = Math.ceil(sales / buyers.length);
  const hours = Math.ceil(count / templates.length);
  const keptHours = Math.floor(hours * (1 - DELETED_SHARE));
  const waiting = Array.from({ length: hours }, (_, hour) => templates.map((template) => ({ template, before: hours - hour })))
    .flat()
    .slice(-count);
  while (waiting.length > 0) {
    const periods = waiting
      .splice(0, PERIODS_AT_ONCE)
      .map(({ template, before }) => periodBefore(owner, template, before, before > keptHours));
    for (const filler of fillers) await filler.add(periods);
    console.error(`Generated ${count - waiting.length} of ${count} periods.`);
  }
  for (const opened of [...fillers, ...members]) await opened.close();
  // Otherwise the buyer would announce each delivery, and the owner would take its deleted periods for lost ones.
  const { period } = (templates[0] as Template).delivery;
  const first = period - hours;
  await changeDocuments(join(folder, 'buyer'), 'subscription-', { first, announced: [[first, hours + 1]] });
  await changeDocuments(join(folder, 'owner'), 'feed-', { goneBefore: period - keptHours, checkedBlock: chain.height() });
  rmSync(copies, { recursive: true });
}
