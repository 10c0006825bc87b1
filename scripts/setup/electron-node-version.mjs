/**
 * Preloaded into npm so that npm sees the version of Electron's Node, which runs our packages. Otherwise npm skips optional native packages
 * that do not support the system's Node.
 */

/** The Node version of the oldest Electron in use, the fallback in electron-runtime.mjs. A test checks this value. */
const electronNodeVersion = 'v24.15.0';

Object.defineProperty(process, 'version', { value: electronNodeVersion, enumerable: true });
