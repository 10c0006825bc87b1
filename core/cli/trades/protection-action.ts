/**
 * Implements `vouchsafe offer protection` and `purchase protection`, which explain how one trade was protected, with the same texts as the
 * app. The output shows what each party could see, and each step with the validators who signed its block (the *certificate*).
 * With `--check`, the proof and the data are verified again.
 */

import { english } from '../../base/sentence.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import type { BlockProofView } from '../../platform/operations/network.ts';
import type { RoleName } from '../../platform/operations/shapes.ts';
import { keyTradeNote, type ProtectionStep, type ProtectionView, type TradeRef } from '../../program/operations/protection.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { offerIdArgument } from '../input/arguments.ts';
import { addResult, alignedRows, formatSeconds, print, setExitCode } from '../output/output.ts';
import { requirementLine } from './trade-text.ts';

interface CertifiedStep extends ProtectionStep {
  readonly certificate: BlockProofView | null;
}

export function showProtection(side: RoleName, offer: string, options: HomeOptions & { readonly check?: boolean }): Promise<void> {
  return withMember(options, async (call) => {
    const trade = { offerId: String(offerIdArgument(offer)), side };
    const view = await call('protection.get', trade);
    const steps = await withCertificates(call, view);
    const conditions = view.words && requirementLine(view.words);
    addResult('offer protection', { ...view, offerId: trade.offerId, conditions, steps });

    if (view.isKeyTrade) print(english(keyTradeNote), '');
    if (view.isOffline) print('The network cannot be read right now, so you see what this computer has stored.', '');
    print(...alignedRows(view.parties.map(({ title, sees }) => [english(title), english(sees)])));
    if (conditions !== null) print('', `Conditions: ${conditions}`);
    for (const [index, step] of steps.entries()) printStep(index + 1, step);
    print('', 'Limits of this protection', ...view.limits.map((limit) => `  ${english(limit)}`));
    if (options.check) await check(call, trade);
  });
}

function withCertificates(call: Call, { steps, isOffline }: ProtectionView): Promise<CertifiedStep[]> {
  return Array.fromAsync(steps, async (step) => {
    const certificate = step.block === null || isOffline ? null : await call('protection.block', { number: step.block.number });
    return { ...step, certificate };
  });
}

function printStep(number: number, { title, technique, state, summary, details, block, certificate }: CertifiedStep): void {
  print('', `${number}. ${english(title)} (${state}): ${english(technique)}`, `   ${english(summary)}`);
  const rows = details.flatMap(({ label, text, value }) => {
    const lines = [value, text && english(text)].filter((line) => line !== null);
    return lines.map((line, index) => [index === 0 ? english(label) : '', line]);
  });
  if (block !== null) rows.push([`Block ${block.number}`, formatSeconds(block.atSeconds)]);
  if (certificate !== null) rows.push(['Why it is final', describeSigners(certificate)]);
  print(...alignedRows(rows).map((row) => `     ${row}`));
}

function describeSigners({ signers, groups }: BlockProofView): string {
  const votes = signers.map(({ group, keys, members }) => `group ${group + 1} (${keys.length} of ${members})`);
  return `${signers.length} of ${groups} groups of validators signed it: ${votes.join(', ')}`;
}

async function check(call: Call, trade: TradeRef): Promise<void> {
  const { results } = await call('protection.check', trade);
  addResult('offer protection', { results });
  const rows = results.map(({ subject, outcome, text }) => [`  ${subject}`, outcome, english(text)]);
  print('', 'Checked now', ...alignedRows(rows));
  if (results.some(({ outcome }) => outcome !== 'passed')) setExitCode(1);
}
