/**
 * Preloaded into npm to report the version of Electron's Node, on which our packages run. Otherwise npm skips optional native packages
 * that do not support the system's Node.
 */

/** The Node version of the pinned Electron copy, which is the oldest in use. A test checks this value. */
const electronNodeVersion = 'v24.15.0';

Object.defineProperty(process, 'version', { value: electronNodeVersion, enumerable: true });
