/** Implements `vouchsafe node stop-waiting`, which lets recovering validators go on without a company that is gone for good. */

import { english } from '../../base/sentence.ts';
import { recoveriesIn, stopWaiting } from '../../network/validator/stop-waiting.ts';
import { requireHomeOrNetwork } from '../hosting/clock-actions.ts';
import { answerNeeded, confirms } from '../input/questions.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, warn } from '../output/output.ts';

export async function run({ home, yes }: { readonly home: string; readonly yes?: boolean }): Promise<void> {
  await requireHomeOrNetwork(home);
  const { ids, companies } = await recoveriesIn([home]);
  if (ids.length === 0) {
    addResult('node stop-waiting', { validators: 0 });
    return print('No running validator in this folder is recovering its votes. Nothing was changed.');
  }
  warn(
    `Your validators are recovering their votes${companies === null ? '' : `, and wait for ${english(companies)}`}.`,
    'If they stop waiting, blocks that only a missing company knows are lost, with the trades and payments in them.',
    'If that company comes back with such blocks, it has a different chain. Go on only if its node is gone for good.',
  );
  if (!yes && !(await confirms('Stop waiting?')))
    throw answerNeeded(
      'You have not agreed to go on without the missing company.',
      'To agree without a question, add --yes.',
      'Nothing was changed. The validators keep waiting.',
    );
  const validators = await stopWaiting([home], ids);
  addResult('node stop-waiting', { validators });
  print(`Validators that have stopped waiting: ${validators} of ${ids.length}. They vote again once enough companies for a block answer.`);
  print(`Check the result with: ${command('network health', home)}`);
}
