/** The part `authorities` of `npm run check:secrets`. Searches for leaks of shares, sealing secrets and ceremony secrets. */
import { checkAuthoritiesSecrets } from './authorities-run.ts';
import { noteSince, printFindings } from './report.ts';

const report = await checkAuthoritiesSecrets(noteSince(performance.now()));
printFindings(report, 'a log');
process.exitCode = report.violations.length === 0 ? 0 : 1;
