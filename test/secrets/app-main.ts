/**
 * The part `app` of `npm run check:secrets`. Runs the app with known secrets, and then searches for leaks of those secrets.
 * This part needs a desktop session (see scripts/secrets.mjs).
 */
import { checkAppSecrets } from './app-run.ts';
import { noteSince, printFindings } from './report.ts';

const findings = await checkAppSecrets(noteSince(performance.now()));
printFindings(findings, 'the memory of the window');
process.exitCode = findings.violations.length === 0 ? 0 : 1;
