/** Decides whether the installed Electron may be used for a release (docs/releasing.md). */

/** The major version of Electron in package.json, and that version's release date. `npm view electron time` prints the date. */
export const electronLine = { major: 46, since: '2027-01-07' };

/** The Electron project supports its latest three major versions. A new major version appears at most once in eight weeks. */
const supportedWeeks = 3 * 8;

/** The first day on which this major version may be out of support. */
const endOfSupport = new Date(Date.parse(electronLine.since) + supportedWeeks * 7 * 86_400_000).toISOString().slice(0, 10);

/**
 * Returns the reason why the installed Electron must not be used for a release. Returns undefined if a release is allowed.
 * `named` is the Electron version in package.json, and `installed` is the version in node_modules. `today` has the form YYYY-MM-DD.
 * @param {{named: string, installed: string | undefined, today: string}} found
 */
export function whyNoRelease({ named, installed, today }) {
  if (installed !== named)
    return `A release needs the official Electron ${named}, which could not be downloaded. The installed copy of ${installed} is only for development and tests.`;
  if (Number.parseInt(named, 10) !== electronLine.major)
    return `scripts/package/release-runtime.mjs does not say how long Electron ${named} is supported.`;
  if (today >= endOfSupport)
    return `Electron ${named} may be out of support since ${endOfSupport}. A major version gets security fixes for at least ${supportedWeeks} weeks.`;
  return undefined;
}
