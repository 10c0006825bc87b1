/**
 * Implements `vouchsafe evidence verify`, which checks a file with the proofs of one finished trade. It needs no home and no connection,
 * only the user's own copy of the signed network file. It prints the trade, the checks that passed, and what the file does not prove. The
 * exit status is 2 if some facts must still be looked up on an external chain.
 */
import { resolve } from 'node:path';
import { verifyEvidence } from '../../adapters/evidence/verify.ts';
import { exportFormatOf } from '../../adapters/export/export-table.ts';
import { textFile } from '../../adapters/system/text-file.ts';
import { formatCoins, isFree } from '../../base/coins.ts';
import { english, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import type { EvidenceView } from '../../operations/evidence.ts';
import { describeConditions } from '../../sharing/evidence/report.ts';
import { addResult, alignedRows, formatSeconds, print, printFields, printToTerminal, setExitCode } from '../output/output.ts';

export async function verify(file: string, options: { readonly network: string; readonly saveData?: string }): Promise<void> {
  const savedData = options.saveData ?? null;
  const saveData = savedData === null ? undefined : { path: resolve(savedData), format: exportFormatOf(savedData, false), replaces: false };
  const networkFile = await textFile(options.network, say`the network file`);
  printToTerminal('Verifying ...');
  const view = await verifyEvidence({ path: file, networkFile, saveData });
  addResult('evidence verify', { ...view, savedData });

  printTrade(view);
  print('', 'Checked:', ...view.checks.map((check) => `  ok  ${english(check)}`));
  print('', 'Not proved:', ...view.notProved.map((limit) => `  -   ${visibleLine(english(limit))}`), '');
  if (savedData !== null) print(`Saved the table as ${savedData}. Its times are in UTC.`);
  print(`${view.verdict === 'verified' ? 'The evidence is valid.' : 'The evidence is only partly verified.'} ${english(view.summary)}`);
  if (view.verdict === 'needs-chain') setExitCode(2);
}

function printTrade({ network, networkCode, offerId, owner, buyer, price, terms, conditions, columns, rows, steps }: EvidenceView): void {
  printFields({
    Network: `${visibleLine(network)} (code ${networkCode})`,
    Offer: offerId,
    Owner: owner,
    Buyer: buyer,
    Price: isFree(price) ? 'free' : `${formatCoins(BigInt(price))} coins`,
    'Terms of use': terms === null ? 'none specified' : `the text with the SHA-256 ${terms.slice(2)}`,
    Data: rows === null ? 'not included' : `included (rows: ${rows})`,
  });
  print('', 'Conditions:', ...describeConditions(conditions, columns));
  const lines = steps.map(({ step, time, block, transaction }) => [
    step,
    time === null ? '' : `${formatSeconds(time)}, block ${block}`,
    transaction,
  ]);
  print('', 'Transactions:', ...alignedRows(lines).map((line) => `  ${line}`));
}
