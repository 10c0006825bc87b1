/**
 * Checks that each fuse of a packaged app has the required state.
 * A fuse is a switch in Electron's executable that turns a feature on or off. Packaging sets the fuses.
 */
import { FuseState, FuseV1Options, getCurrentFuseWire } from '@electron/fuses';

/** Must match electron-builder.yml. */
const wanted = {
  RunAsNode: false,
  EnableCookieEncryption: true,
  EnableNodeOptionsEnvironmentVariable: false,
  EnableNodeCliInspectArguments: false,
  EnableEmbeddedAsarIntegrityValidation: true,
  OnlyLoadAppFromAsar: true,
  LoadBrowserProcessSpecificV8Snapshot: false,
  GrantFileProtocolExtraPrivileges: false,
};

/**
 * @param {string} executable the app's executable (on macOS: the .app folder)
 * @returns {Promise<{name: string, state: string, wanted: boolean, right: boolean}[]>}
 */
export async function readFuses(executable) {
  const wire = await getCurrentFuseWire(executable);
  return Object.entries(wanted).map(([name, on]) => {
    const state = wire[FuseV1Options[name]];
    return { name, state: FuseState[state] ?? String(state), wanted: on, right: state === (on ? FuseState.ENABLE : FuseState.DISABLE) };
  });
}
