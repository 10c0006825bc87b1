/** Implements `vouchsafe network allow`, with which a member lets its program call private addresses that the network lists. */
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
