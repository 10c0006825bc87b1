/**
 * Makes npm see the version of Electron's Node, because our packages run on that Node. Node loads this file before npm starts.
 * Without this file, npm skips optional native packages that do not support the system's Node.
 */

/** The Node version of the oldest Electron in use, which is the fallback copy (electron-runtime.mjs). A test checks this value. */
const electronNodeVersion = 'v24.15.0';

Object.defineProperty(process, 'version', { value: electronNodeVersion, enumerable: true });
