/**
 * Implements `vouchsafe network use`, which gives a home a newer *network file*, the signed list of the network's services.
 * Members normally receive updates automatically, and need this command if the network has moved and its old address does not answer.
 */
import { resolve } from 'node:path';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { addResult, print } from '../output/output.ts';

export async function use(file: string, options: HomeOptions): Promise<void> {
  const { name, serial, addresses } = await withMember(options, (call) => call('network.useFile', { path: resolve(file) }));
  addResult('network use', { name, serial, addresses });
  print(`This home has revision ${serial} of the network file, which lists "${name}" at ${addresses.join(', ')}.`);
}
