/**
 * Implements `vouchsafe network anchor|allow|resume-proofs|use`, with which a member decides what its home trusts.
 * A home verifies the blocks that it reads, and remembers the newest verified block as its *anchor*. After a fork, or a restore of the
 * network, the chain may contradict it. A reset starts the verification again at the *checkpoint*, a block that the network file names.
 */

import { resolve } from 'node:path';
import { isHostAndPort } from '../../base/hosts.ts';
import { english } from '../../base/sentence.ts';
import { createNodeLink, saveNodeLink } from '../../network/company/node-link.ts';
import { networkTextOf } from '../../platform/member/home/person-home.ts';
import { serviceAnchors, serviceHomesIn } from '../../platform/network-file/service-anchors.ts';
import { hasStopped } from '../../platform/network-file/verification-view.ts';
import type { VerificationView } from '../../platform/operations/network.ts';
import { type HomeOptions, lockOf, withMember } from '../homes/unlock.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, print, printMessage } from '../output/output.ts';

interface AnchorOptions extends HomeOptions {
  readonly reset?: boolean;
  readonly dropCheckpoint?: boolean;
}

export async function anchor(options: AnchorOptions): Promise<void> {
  if (options.dropCheckpoint && !options.reset) throw argumentInvalid('--drop-checkpoint needs --reset');
  const views = await readAnchors(options);
  for (const [home, view] of views) {
    const { anchor, conflict, summary } = view;
    addEntries('network anchor', [{ ...view, home }]);
    print(`${home}: ${english(summary)}`);
    if (anchor !== null) print(`  newest verified block: ${anchor}`);
    for (const { url, height, hash } of conflict) print(`  conflicting block ${height} from ${url}: ${hash}`);
  }
  if (options.reset)
    print(
      `The anchor is reset, so this computer has forgotten which blocks it had verified. Verification starts again at the ${options.dropCheckpoint ? 'first block' : 'checkpoint'}.`,
    );
  else if ([...views.values()].some(hasStopped))
    printMessage(`Once the operator confirms that the network is repaired, run: ${command('network anchor --reset', options.home)}`);
}

async function readAnchors(options: AnchorOptions): Promise<Map<string, VerificationView>> {
  const { home, dropCheckpoint = false } = options;
  const reset = options.reset ? { dropCheckpoint } : undefined;
  if ((await serviceHomesIn(home)).length > 0) return serviceAnchors(home, await lockOf(options), reset);
  return withMember(options, async (call) => {
    await (reset === undefined ? call('network.status', {}) : call('network.resetAnchor', reset));
    return new Map([[home, await call('network.verification', {})]]);
  });
}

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

/** Members normally get a newer network file automatically. They need this if the network has moved and its old address is silent. */
export async function use(file: string, options: HomeOptions & { readonly networkHome?: string }): Promise<void> {
  const { home, networkHome } = options;
  const { name, serial, addresses } = await withMember(options, async (call) => {
    // The link comes first, because a running `vouchsafe run` needs it to verify the file.
    if (networkHome !== undefined) {
      await saveNodeLink(home, await createNodeLink(networkHome, await networkTextOf({ home })));
      print(`This home now connects directly to the node in ${networkHome}.`);
    }
    return call('network.useFile', { path: resolve(file) });
  });
  addResult('network use', { name, serial, addresses });
  print(`This home has revision ${serial} of the network file, which lists "${name}" at ${addresses.join(', ')}.`);
}
