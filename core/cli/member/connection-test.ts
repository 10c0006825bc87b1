/**
 * Tests whether this computer can reach a network's services, for `vouchsafe join` and `vouchsafe status`.
 * If it cannot, the output gives the cause, a remedy, and possibly a text to send to the user's IT department.
 */
import { AppError } from '../../base/app-error.ts';
import { english } from '../../base/sentence.ts';
import type { ConnectionProblemView, ConnectionTestView } from '../../platform/operations/connection.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { addResult, printToTerminal, warn } from '../output/output.ts';

/**
 * Tests the connection before a home is made. With `mustPass`, a problem ends the command.
 * Otherwise it is a warning, because a home also works offline and sends its application later.
 * @throws AppError `CONNECTION_TEST_FAILED`, `NETWORK_FILE_*`
 */
export async function testBeforeJoining(networkFile: string, { mustPass }: { readonly mustPass: boolean }): Promise<void> {
  printToTerminal('Testing the connection.');
  const { testAsMember } = await import('../../platform/network-file/connection-test.ts');
  const { problem } = await testAsMember(readNetworkFile(networkFile).network);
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

export function problemLines({ why, remedy, forIt }: ConnectionProblemView): string[] {
  return [english(why), english(remedy), ...(forIt === null ? [] : [`Send this to your IT department: "${english(forIt)}"`])];
}

export const connectionTestFields = ({ problem }: ConnectionTestView) => ({ passed: problem === null, problem });
