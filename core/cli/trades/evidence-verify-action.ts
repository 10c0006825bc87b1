/**
 * Implements `vouchsafe evidence verify`, which checks a file with the proofs of one finished trade. It needs no home and no connection,
 * only the user's own copy of the signed network file. It prints the trade, the checks that passed, and what the file does not prove. The
 * exit status is 2 if some facts must still be looked up on an external chain. `evidence compare` checks two such files, and compares their tables.
 */
import { join, resolve } from 'node:path';
import { isAppError } from '../../base/app-error.ts';
import { formatCoins, isFree } from '../../base/coins.ts';
import { english, say } from '../../base/sentence.ts';
import { visibleLine } from '../../base/visible-text.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { exportFormatOf } from '../../platform/tables/export/export-table.ts';
import { compareEvidence } from '../../program/evidence/compare.ts';
import { describeConditions } from '../../program/evidence/rules/report.ts';
import { verifyEvidence } from '../../program/evidence/verify.ts';
import type { EvidenceView } from '../../program/operations/evidence.ts';
import { argumentInvalid } from '../input/arguments.ts';
import { announce } from '../input/questions.ts';
import { invocation } from '../invocation.ts';
import { addResult, alignedRows, formatSeconds, print, printFields, printToTerminal, setExitCode, warn } from '../output/output.ts';
import { abortingOnStop } from '../stop-signals.ts';

interface VerifyOptions {
  readonly network?: string;
  readonly home?: string;
  readonly saveData?: string;
  readonly yes?: boolean;
}

export async function verify(file: string, options: VerifyOptions): Promise<void> {
  const savedData = options.saveData ?? null;
  const saveData = savedData === null ? undefined : { path: resolve(savedData), format: exportFormatOf(savedData, false), replaces: false };
  const view = await verifyAfterAsking(options, (common, signal) => verifyEvidence({ ...common, path: file, saveData }, { signal }));
  addResult('evidence verify', { ...view, savedData });

  printTrade(view);
  print('', 'Checked:', ...view.checks.map((check) => `  ok  ${english(check)}`));
  print('', 'Not proved:', ...view.notProved.map((limit) => `  -   ${visibleLine(english(limit))}`), '');
  if (savedData !== null) print(`Saved the table as ${savedData}. Its times are in UTC.`);
  print(`${view.verdict === 'verified' ? 'The evidence is valid.' : 'The evidence is only partly verified.'} ${english(view.summary)}`);
  if (view.verdict === 'needs-chain') setExitCode(2);
}

export async function compare(path: string, otherPath: string, options: VerifyOptions): Promise<void> {
  const view = await verifyAfterAsking(options, (common, signal) => compareEvidence({ ...common, path, otherPath }, { signal }));
  addResult('evidence compare', view);
  for (const { file, offerId, owner, buyer, boughtAt, exclusiveUntil, summary } of view.trades) {
    printFields({
      File: visibleLine(file),
      Offer: offerId,
      Owner: owner,
      Buyer: buyer,
      Bought: boughtAt === null ? 'see the external chain' : formatSeconds(boughtAt),
      Exclusive: exclusiveUntil === null ? 'no' : `until ${formatSeconds(exclusiveUntil)}`,
      Outcome: visibleLine(english(summary)),
    });
    print('');
  }
  print(...view.findings.map((finding) => visibleLine(english(finding))));
  if (view.trades.some(({ verdict }) => verdict === 'needs-chain')) setExitCode(2);
}

function networkPath({ network, home }: VerifyOptions): string {
  if (network !== undefined) return network;
  if (home !== undefined) return join(home, 'network.json');
  throw argumentInvalid('name the network file with --network, or your home in that network with --home');
}

/** Asks a user at a terminal before it checks a very large table. A script gets a warning, and the check continues. */
async function verifyAfterAsking<View>(
  options: VerifyOptions,
  check: (common: { networkFile: string; acceptLarge: boolean }, signal: AbortSignal) => Promise<View>,
): Promise<View> {
  const networkFile = await textFile(networkPath(options), say`the network file`);
  printToTerminal('Verifying ...');
  // A stop signal must wait until the temporary table and a half-written export are removed.
  const attempt = (acceptLarge: boolean) => abortingOnStop((signal) => check({ networkFile, acceptLarge }, signal));
  try {
    return await attempt(options.yes ?? false);
  } catch (error) {
    if (!isAppError(error, 'EVIDENCE_TABLE_LARGE')) throw error;
    const warning = `${english(error.sentences.what)} Ctrl-C stops the check.`;
    // A script can have a terminal too, for example in a container.
    if (invocation().isJson) warn(warning);
    else await announce(warning, 'Check it now?');
    return attempt(true);
  }
}

function printTrade(view: EvidenceView): void {
  const { network, networkCode, offerId, owner, buyer, price, terms, licence, conditions, columns, rows, tests, steps } = view;
  printFields({
    Network: `${visibleLine(network)} (code ${networkCode})`,
    Offer: offerId,
    Owner: owner,
    Buyer: buyer,
    Price: isFree(price) ? 'free' : `${formatCoins(BigInt(price))} coins`,
    'Terms of use': licence ?? (terms === null ? 'none specified' : `the text with the SHA-256 ${terms.slice(2)}`),
    Data: rows === null ? 'not included' : `included (rows: ${rows})`,
  });
  print('', 'Conditions:', ...describeConditions(conditions, columns));
  if (tests.length > 0) print('', 'Quality tests:');
  for (const { test, holds } of tests)
    print(`  ${visibleLine(english(test))}${holds === null ? '' : `. The included table ${holds ? 'passes' : 'FAILS'} this test.`}`);
  const lines = steps.map(({ step, time, block, transaction }) => [
    step,
    time === null ? '' : `${formatSeconds(time)}, block ${block}`,
    transaction,
  ]);
  print('', 'Transactions:', ...alignedRows(lines).map((line) => `  ${line}`));
}
