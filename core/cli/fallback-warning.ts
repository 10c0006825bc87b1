/** Warns the user of an installed command that a new home's keys are handled by a third party's build of Electron (docs/manual/install.md). */
import { invocation } from './invocation.ts';
import { warn } from './output.ts';

/** Makes the command warn when it creates a home on that build. It warns only once, because a network consists of many homes. */
export async function warnAboutHomesOnFallback(): Promise<void> {
  if (!isInstalledOnFallback()) return;
  const { onNewHome } = await import('../adapters/home/new-homes.ts');
  onNewHome(() => {
    const current = invocation();
    if (current.hasWarnedOfFallback) return;
    current.hasWarnedOfFallback = true;
    warn(
      `Warning: this command creates a home on a third party's build of Electron ${process.versions.electron}.`,
      'The official Electron could not be downloaded. This older build lacks security fixes, and it can read the keys of the home.',
      'For real data, install Node 24 or newer, and then the npm package, which runs there without Electron:',
      '  npm install --global ./vouchsafe-VERSION.tgz',
      'An installation from git always needs Electron. To allow only the official build, set VOUCHSAFE_NO_ELECTRON_FALLBACK=1.',
    );
  });
}

/** Only the installed command (scripts/vouchsafe.mjs) sets the variable. The set-up accepts just one other version: the fallback's. */
function isInstalledOnFallback(): boolean {
  const official = process.env.VOUCHSAFE_OFFICIAL_ELECTRON;
  const running = process.versions.electron;
  return official !== undefined && running !== undefined && running !== official;
}
