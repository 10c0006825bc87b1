/** Decides whether the installed Electron may be used for a release (docs/packaging.md). */

/** The major version in package.json and its release date, from `npm view electron time`. */
export const electronLine = { major: 45, since: '2026-10-20' };

/** Electron supports its latest three major versions, which appear at least eight weeks apart. */
const supportedWeeks = 3 * 8;

/** The first day on which the line may be out of support. */
const endOfSupport = new Date(Date.parse(electronLine.since) + supportedWeeks * 7 * 86_400_000).toISOString().slice(0, 10);

/**
 * Returns the reason that prevents a release, or undefined if there is none.
 * @param {{named: string, installed: string | undefined, today: string}} found versions of Electron, in package.json and in
 *   node_modules, and the date as YYYY-MM-DD
 */
export function whyNoRelease({ named, installed, today }) {
  if (installed !== named)
    return `A release is made with Electron ${named} from its makers, which could not be downloaded. Here is only a copy of ${installed}, for development and tests.`;
  if (Number.parseInt(named, 10) !== electronLine.major)
    return `scripts/package/release-runtime.mjs does not say how long Electron ${named} is supported.`;
  if (today >= endOfSupport)
    return `Electron ${named} counts as out of support since ${endOfSupport}: a line gets security fixes for ${supportedWeeks} weeks.`;
  return undefined;
}
