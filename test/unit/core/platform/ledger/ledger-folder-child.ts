/**
 * A child process that replaces a ledger with a copy of another ledger, and prints each step. The process takes three arguments:
 * the source folder, the target folder, and a number of steps. It kills itself after that number of steps.
 */
import { writeSync } from 'node:fs';
import { type LedgerCopy, pastBlocks, statePart } from '../../../../../core/ledger/ledger-copy.ts';
import { CopyFolder } from '../../../../../core/platform/ledger/copy-folder.ts';
import { openLedgerFolder } from '../../../../../core/platform/ledger/ledger-folder.ts';
import { openLevelLedgerStore } from '../../../../../core/platform/ledger/level-ledger-store.ts';
import { copyOptions } from '../../../../kit/ledger/copied-chain.ts';

const [source, folder, steps] = process.argv.slice(2) as [string, string, string];
let acknowledged = 0;
const say = (step: string): void => {
  writeSync(1, `${step}\n`);
  if (++acknowledged === Number(steps)) process.kill(process.pid, 'SIGKILL');
};
const others = await openLevelLedgerStore(source);
const present = await openLedgerFolder(folder);
const location = new CopyFolder(folder, await copyOptions(present));
const copy = (await location.begin(present, () => true)) as LedgerCopy;
say('begun');
await copy.addBlocks(pastBlocks(others, copy.height + 1));
say('blocks');
for (let part = await statePart(others, new Uint8Array(0)); part.length > 0;) {
  await copy.addState(part);
  say('state');
  part = await statePart(others, part.at(-1)?.key as Uint8Array);
}
await copy.isWhole();
await location.finish(present);
say('finished');
await present.close();
await (await openLedgerFolder(folder)).close();
say('opened');
