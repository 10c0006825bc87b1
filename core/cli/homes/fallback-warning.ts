/**
 * If the official Electron cannot be downloaded during installation, the `vouchsafe` command may fall back to an older build from a third
 * party (docs/manual/install.md). This module warns the user who creates a home on that build, because the build can read the home's keys.
 */
import { invocation } from '../invocation.ts';
import { warn } from '../output/output.ts';

/** Makes the command warn when it creates a home on that build. It warns only once, because a network consists of many homes. */
export async function warnAboutHomesOnFallback(): Promise<void> {
  if (!isInstalledOnFallback()) return;
  const { onNewHome } = await import('../../platform/home/new-homes.ts');
  onNewHome(() => {
    const current = invocation();
    if (current.hasWarnedOfFallback) return;
    current.hasWarnedOfFallback = true;
    warn(
      `Warning: this command creates a home on a third party's build of Electron ${process.versions.electron}.`,
      'The official Electron could not be downloaded. This older build lacks security fixes, and it can read the keys of the home.',
      'For real data, install Node 26 or newer, and then the npm package, which runs there without Electron:',
      '  npm install --global ./vouchsafe-VERSION.tgz',
      'An installation from git always needs Electron. To allow only the official build, set VOUCHSAFE_NO_ELECTRON_FALLBACK=1.',
    );
  });
}

/**
 * Returns whether the installed command runs on the fallback build. Only that command (scripts/vouchsafe.mjs) sets the variable to the
 * official version. Any other version must be the fallback, because the set-up accepts no third one.
 */
function isInstalledOnFallback(): boolean {
  const official = process.env.VOUCHSAFE_OFFICIAL_ELECTRON;
  const running = process.versions.electron;
  return official !== undefined && running !== undefined && running !== official;
}
