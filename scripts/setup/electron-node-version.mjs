/**
 * Makes npm believe that it runs on the Node version that is built into Electron. Our packages run on that version.
 * Node loads this file before npm starts. Without this file, npm would skip optional native packages that do not support the system's Node.
 */

/**
 * The Node version in the fallback copy of Electron (electron-runtime.mjs). That copy is the oldest Electron that the project uses.
 * A test checks this value.
 */
const electronNodeVersion = 'v24.15.0';

Object.defineProperty(process, 'version', { value: electronNodeVersion, enumerable: true });
