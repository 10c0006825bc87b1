/** Implements `vouchsafe network certificates renew`, with which an operator replaces the network's own TLS certificates. */

import { english } from '../../base/sentence.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import type { ProgressView } from '../../platform/operations/shapes.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { addResult, print, printMessage } from '../output/output.ts';
import { waitForServices } from './network-file-actions.ts';
import { withOperator } from './with-operator.ts';

export async function renew(options: HomeOptions): Promise<void> {
  const onProgress = ({ detail }: ProgressView) => detail && printMessage(english(detail));
  const { code, isResumed, unswitched } = await withOperator(options, (call) => call('ownNetwork.renewCertificates', {}, { onProgress }));
  addResult('network certificates renew', { code, isResumed, unswitched });
  print('The certificates are replaced. Save a new backup now, because earlier backups hold only the old certificates.');
  if (isResumed) printMessage('This finished a renewal that began earlier. To replace the certificates once more, repeat the command.');
  for (const url of unswitched) printMessage(`${url} still presents its old certificate. Restart this service.`);
  await waitForServices((await networkIn(options.home)).network);
}
