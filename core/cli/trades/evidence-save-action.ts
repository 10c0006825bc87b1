/** Implements `vouchsafe evidence save`. */
import { resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import { offerIdArgument } from '../arguments.ts';
import { addResult, print, printMessage } from '../output.ts';
import { type HomeOptions, withMember } from '../unlock.ts';

export function save(
  offer: string,
  file: string,
  options: HomeOptions & { readonly withData?: true; readonly dryRun?: true },
): Promise<void> {
  const choice = { offerId: String(offerIdArgument(offer)), withData: options.withData === true };
  return withMember(options, async (call) => {
    const { reveals } = await call('evidence.plan', choice);
    printMessage('Anybody who gets the file can read:', ...reveals.map((sentence) => `  - ${english(sentence)}`));
    if (options.dryRun) {
      addResult('evidence save', { offerId: choice.offerId, reveals, file: null, bytes: 0 });
      return print('Nothing was saved.');
    }
    const { bytes } = await call('evidence.save', { ...choice, path: resolve(file), keepsExisting: true });
    addResult('evidence save', { offerId: choice.offerId, reveals, file, bytes });
    print(
      `Saved the evidence as ${file} (${bytes} bytes).`,
      'The recipient checks it with: vouchsafe evidence verify FILE --network network.json',
    );
  });
}
