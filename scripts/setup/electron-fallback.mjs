/** Lets a user forbid the third party's build of Electron, which the set-up uses if the official download fails (electron-runtime.mjs). */

export const noFallbackVariable = 'VOUCHSAFE_NO_ELECTRON_FALLBACK';

/** Every value except an empty one and `0` forbids the fallback, so `true` or `yes` also has the intended effect. */
export function isFallbackForbidden() {
  return !['', '0'].includes(process.env[noFallbackVariable] ?? '');
}
