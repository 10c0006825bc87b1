/**
 * The part `headless` of `npm run check:secrets`. Runs the demo trade, three shares and a channel with known secrets.
 * Then searches for those secrets in everything that a process wrote or sent. Any core dump counts as a leak.
 *
 * No part finds a secret in pieces, such as single words or an integer's limbs. None covers TLS keys, S3 credentials, a split or
 * an unfinished change of the authorities. The parts `app` and `authorities` need Linux.
 * News tickets are followed only at the storage nodes, not through a member's waiting request or a node's front.
 */
import { parseArgs } from 'node:util';
import { noteSince, printFindings } from './report.ts';
import { checkSecrets } from './secrets-run.ts';

const { values } = parseArgs({ options: { rows: { type: 'string', default: '12' } } });
const rows = Number(values.rows);
if (!(Number.isInteger(rows) && rows > 4)) {
  console.error('usage: npm run check:secrets -- [--rows NUMBER], at least 5');
  process.exit(2);
}
const report = await checkSecrets({ rows, onNote: noteSince(performance.now()) });
printFindings(report, 'a log');
process.exitCode = report.violations.length === 0 ? 0 : 1;
