/** Implements `vouchsafe network allow` and `resume-proofs`, with which a member allows private addresses, or proofs after an invalid one. */
import { isHostAndPort } from '../../base/hosts.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { addResult, print } from '../output/output.ts';

export async function allow(addresses: string[], options: HomeOptions): Promise<void> {
  if (!addresses.every(isHostAndPort)) throw argumentInvalid('an address must have the form HOST:PORT');
  await withMember(options, (call) => call('network.allowAddresses', { addresses }));
  addResult('network allow', { addresses });
  print(`This home may now connect to ${addresses.join(', ')}.`);
}

export async function resumeProofs(options: HomeOptions): Promise<void> {
  const result = await withMember(options, (call) => call('network.resumeProofs', {}));
  addResult('network resume-proofs', result);
  print(result.wasStopped ? 'This home makes proofs again. Repeat the command that failed.' : 'This home has not stopped making proofs.');
}
