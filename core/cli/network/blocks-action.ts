/** Implements `vouchsafe network blocks`, with which an operator finds the blocks of a trade or pseudonym. */
import type { HomeOptions } from '../homes/unlock.ts';
import { wholeNumber } from '../input/arguments.ts';
import { addEntries, formatSeconds, print } from '../output/output.ts';
import { withOperator } from './with-operator.ts';

export async function blocks(search: string | undefined, options: HomeOptions & { readonly before?: string }): Promise<void> {
  const before = options.before === undefined ? null : wholeNumber(options.before, '--before');
  const found = await withOperator(options, (call) => call('ownNetwork.blocks', { before, search: search ?? '' }));
  addEntries('network blocks', found);
  if (found.length === 0) print('No block was found.');
  for (const { number, atSeconds, activities, trades } of found) {
    const steps = activities.map(({ kind, method, succeeded }) => `${method ?? kind}${succeeded ? '' : ' (failed)'}`);
    print(`${number}  ${formatSeconds(atSeconds)}  ${steps.join(', ')}`);
    for (const { title, owner, buyer } of trades) print(`  owner ${owner ?? '-'}  buyer ${buyer}  ${title ?? ''}`);
  }
}
