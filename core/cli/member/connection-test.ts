/**
 * Tests whether this computer can reach a network's services, for `vouchsafe join` and `vouchsafe status`.
 * If it cannot, the output gives the cause, a remedy, and possibly a text to send to the user's IT department.
 */
import { join } from 'node:path';
import { AppError } from '../../base/app-error.ts';
import { english, say } from '../../base/sentence.ts';
import { networkFileName } from '../../platform/network-file/folders.ts';
import type { ConnectionProblemView, ConnectionTestView } from '../../platform/operations/connection.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { addResult, printToTerminal, warn } from '../output/output.ts';

const tests = () => import('../../platform/network-file/connection-test.ts');

/**
 * Tests the connection before a home is made. With `mustPass`, a problem ends the command.
 * Otherwise it is a warning, because a home also works offline and sends its application later.
 * @throws AppError `CONNECTION_TEST_FAILED`, `NETWORK_FILE_*`
 */
export async function testBeforeJoining(networkFile: string, { mustPass }: { readonly mustPass: boolean }): Promise<void> {
  printToTerminal('Testing the connection.');
  const { problem } = await (await tests()).testAsMember(readNetworkFile(networkFile).network);
  addResult('join', { connectionTest: connectionTestFields({ problem }) });
  if (problem === null) return;
  if (!mustPass) return warn(...problemLines(problem), '');
  const [what = '', ...advice] = problemLines(problem);
  throw new AppError(
    'CONNECTION_TEST_FAILED',
    { what, consequence: 'No home was made, and neither your name nor the invitation was sent.', remedy: advice.join(' ') },
    { data: { cause: problem.cause } },
  );
}

/**
 * Tests the connection to a home's network.
 * The test runs in this process, even if a running `vouchsafe run` does the rest of the command's work.
 * In that case, pass the home's `documents`. Otherwise the home must be open in this process, so that its rules for addresses apply.
 */
export async function testHome(home: string, documents: Documents | undefined): Promise<ConnectionTestView> {
  const { network } = readNetworkFile(await textFile(join(home, networkFileName), say`the network file in this home`));
  const { testAsMember, testConnection } = await tests();
  if (documents === undefined) return testConnection(network);
  const { loadAddressRecord } = await import('../../platform/network-file/address-rules.ts');
  return testAsMember(network, await loadAddressRecord(documents, network));
}

export function problemLines({ why, remedy, forIt }: ConnectionProblemView): string[] {
  return [english(why), english(remedy), ...(forIt === null ? [] : [`Send this to your IT department: "${english(forIt)}"`])];
}

export const connectionTestFields = ({ problem }: ConnectionTestView) => ({ passed: problem === null, problem });
