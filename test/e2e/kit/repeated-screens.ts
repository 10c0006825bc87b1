/**
 * Lists the checks that show the same screen as a check in screens.test.ts or overlays.test.ts. Those two files check the screen in all
 * four variants, so the repeat needs only one. A screen with a notice, field or button of its own is not a repeat.
 */
import { readFileSync } from 'node:fs';

/** Maps the name of a repeat to the name of the full check. */
const fullChecks = new Map([
  ['buyer-history', 'activity'],
  ['invitation-share', 'first-start-share'],
  ['invitation-welcome', 'first-start'],
  ['joining-mark', 'settlement-mark'],
  ['joining-settlement', 'operator-settlement'],
  ['operator-blocks-after-payment', 'operator-blocks'],
  ['owner-earnings', 'earnings-month'],
  ['recovery-ways-back', 'locked-recovery'],
]);

/** Returns whether another file checks this screen in all variants. Throws if the full check is missing from that file. */
export function isRepeatedScreen(name: string): boolean {
  const fullCheck = fullChecks.get(name);
  if (fullCheck === undefined) return false;
  const sources = ['../app/screens.test.ts', '../app/overlays.test.ts'].map((file) => readFileSync(new URL(file, import.meta.url), 'utf8'));
  if (fullChecks.has(fullCheck) || !sources.some((source) => source.includes(`'${fullCheck}'`)))
    throw new Error(`No test checks "${fullCheck}" in all variants. Remove "${name}" from repeated-screens.ts.`);
  return true;
}
