/**
 * Implements `vouchsafe ceremony begin|contribute|check|finish|cancel`. In a *ceremony*, members jointly create the keys for the network's
 * zero-knowledge proofs. It has two phases, and nobody can forge proofs if each phase had one honest contributor. A public file can replace
 * phase 1, and a *rehearsal* is a trial run that changes no keys.
 */
import { english } from '../../base/sentence.ts';
import type { CeremonyView } from '../../platform/operations/network.ts';
import type { ProgressView } from '../../platform/operations/shapes.ts';
import { usesPublicFile } from '../../platform/rules/network/ceremony.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { qualityKeyTexts } from '../network/network-file-actions.ts';
import { withOperator } from '../network/with-operator.ts';
import { command } from '../output/command-hints.ts';
import { addResult, print, printMessage, warn } from '../output/output.ts';

const invitation = 'Each member now runs: vouchsafe ceremony contribute --home FOLDER --name NAME';

interface BeginOptions extends HomeOptions {
  readonly rehearsal?: boolean;
  readonly quality?: true;
}

export async function begin(file: string | undefined, options: BeginOptions): Promise<void> {
  const request = { path: file, isRehearsal: options.rehearsal, isQuality: options.quality };
  const open = await withOperator(options, (call) => call('ownNetwork.beginCeremony', request, printedSteps()));
  addResult('ceremony begin', open);
  print(stateLine(open));
  printContributors(open);
  if (!open.isClosed) print(invitation);
}

export async function addContribution(options: HomeOptions & { readonly name: string }): Promise<void> {
  const { isRehearsal, qualityCode, ...own } = await withMember(options, (call) =>
    call('ceremony.contribute', { name: options.name }, printedSteps()),
  );
  addResult('ceremony contribute', { contributor: own, isRehearsal, qualityCode });
  print(`Your contribution to phase ${own.phase} was accepted. Its code is ${own.code}.`);
  if (qualityCode !== undefined) print(`Your contribution to the key for quality tests has its own code: ${qualityCode}.`);
  if (isRehearsal) print("This is a rehearsal. Your contribution will not be part of the network's keys.");
  else print('Tell the code to the operators and to your trading partners. Only the code shows that this contribution is yours.');
  if (own.phase === 1) print('Contribute again when phase 2 has begun.');
  else if (!isRehearsal) print('Phase 1 also needs one honest contributor. To list its contributors, run: vouchsafe ceremony check');
}

export async function check(options: HomeOptions): Promise<void> {
  await withMember(options, async (call) => {
    const { keys, qualityContributors, open, mine, dropped } = await call('ceremony.check', {}, printedSteps());
    addResult('ceremony check', { keys, qualityContributors, open, mine, dropped });
    if (keys.kind === 'development')
      print(
        "The network uses development keys. The party that made them could forge proofs that data meets a buyer's conditions. This matters if you pay for data. It does not affect the encryption.",
      );
    else {
      print("The network's keys result from these contributions. Proofs cannot be forged if each phase had one honest contributor.");
      printContributors({ ...keys, phase: 2, quality: qualityContributors && { contributors: qualityContributors } }, mine);
      if (qualityContributors === undefined) print(`Quality tests are ${qualityKeyTexts['needs-ceremony']}.`);
    }
    if (open === null) return;
    print('', `${stateLine(open)} Its host is ${open.host}.`);
    printContributors(open, mine);
    if (dropped) warn('A contribution of yours is missing. Contribute again, and tell the operators.');
  });
}

export async function finish(options: HomeOptions): Promise<void> {
  const { outcome, state } = await withOperator(options, async (call) => ({
    ...(await call('ownNetwork.finishCeremony', {}, printedSteps())),
    ...(await call('ownNetwork.qualityKey', {})),
  }));
  addResult('ceremony finish', { outcome });
  const lines = {
    'phase-2': ['Phase 1 is finished, and phase 2 is open.', invitation],
    rehearsed: ["The rehearsal is finished. The network's keys are unchanged."],
    finished: ['The ceremony is finished, and new requests use its keys. Earlier requests keep their old keys.'],
  };
  print(...lines[outcome]);
  if (outcome === 'finished' && state === 'needs-ceremony')
    print(`Quality tests are ${qualityKeyTexts[state]}. Begin it with: ${command('ceremony begin --quality', options.home)}`);
}

export async function cancel(options: HomeOptions): Promise<void> {
  await withOperator(options, (call) => call('ownNetwork.cancelCeremony', {}));
  addResult('ceremony cancel', { cancelled: true });
  print("Your authority now hosts no ceremony. The network's keys are unchanged.");
}

function stateLine({ phase, isRehearsal, isQuality, isClosed }: Omit<CeremonyView, 'host' | 'busyUntilMs'>): string {
  const ceremony = isQuality ? 'ceremony for the key for quality tests' : 'ceremony';
  return `Phase ${phase} of a ${isRehearsal ? 'rehearsal' : ceremony} is ${isClosed ? 'closed' : 'open'}.`;
}

function printContributors(ceremony: Pick<CeremonyView, 'phase' | 'contributors' | 'quality'>, mine: readonly string[] = []): void {
  const printList = (keys: Pick<CeremonyView, 'contributors'>) => {
    if (ceremony.phase === 2 && usesPublicFile(keys)) print('phase 1  the public file');
    for (const { phase, code, name } of keys.contributors)
      print(`phase ${phase}  ${code}  "${name}"${mine.includes(code) ? '  (yours)' : ''}`);
  };
  const { quality } = ceremony;
  printList(ceremony);
  if (quality !== undefined) {
    print('The key for quality tests has its own contributions:');
    printList(quality);
  }
  if (ceremony.contributors.length > 0)
    print('The names are self-chosen and not verified. To confirm a name, ask that contributor for the code.');
  if (!usesPublicFile(ceremony) || (quality !== undefined && !usesPublicFile(quality)))
    print(
      'Phase 1 did not use the public file. If all contributors to phase 1 work together, they can forge proofs, even if you contribute to phase 2.',
    );
}

/** Returns a progress listener. The listener prints each new step, and then a percentage every ten seconds while that step runs. */
export function printedSteps() {
  let last = { text: '', atMs: 0 };
  return {
    onProgress({ detail, fraction }: ProgressView) {
      if (detail === undefined) return;
      const text = english(detail);
      if (text === last.text && performance.now() - last.atMs < 10_000) return;
      printMessage(text === last.text ? `${text}: ${Math.floor(100 * (fraction ?? 0))}%` : text);
      last = { text, atMs: performance.now() };
    },
  };
}
