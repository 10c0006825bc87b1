/** The part `authorities` of `npm run check:secrets`. Searches for shares, sealing keys and the secrets of contributions. */
import { checkAuthoritiesSecrets } from './authorities-run.ts';
import { noteSince, printFindings } from './report.ts';

const report = await checkAuthoritiesSecrets(noteSince(performance.now()));
printFindings(report, 'a log');
process.exitCode = report.violations.length === 0 ? 0 : 1;
