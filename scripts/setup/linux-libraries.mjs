/**
 * The system libraries that the app needs on Linux, each with its Debian dependency. The set-up, the deb and the rpm all use this table.
 * Ubuntu 24.04 and Debian 13 add `t64` to some names. That name comes first, because apt may satisfy the older one with a substitute.
 * The substitute for libasound2 crashes Electron.
 */
const t64 = (name) => `${name}t64 | ${name}`;

/** Electron or a native module links these. Packaging compares them with the binaries. */
export const linkedLibraries = {
  'libX11.so.6': 'libx11-6',
  'libXcomposite.so.1': 'libxcomposite1',
  'libXdamage.so.1': 'libxdamage1',
  'libXext.so.6': 'libxext6',
  'libXfixes.so.3': 'libxfixes3',
  'libXrandr.so.2': 'libxrandr2',
  'libasound.so.2': t64('libasound2'),
  'libatk-1.0.so.0': t64('libatk1.0-0'),
  'libatk-bridge-2.0.so.0': t64('libatk-bridge2.0-0'),
  'libatspi.so.0': t64('libatspi2.0-0'),
  'libc.so.6': 'libc6',
  'libcairo.so.2': 'libcairo2',
  'libcups.so.2': t64('libcups2'),
  'libdbus-1.so.3': 'libdbus-1-3',
  'libexpat.so.1': 'libexpat1',
  'libgbm.so.1': 'libgbm1',
  'libgcc_s.so.1': 'libgcc-s1',
  'libgio-2.0.so.0': t64('libglib2.0-0'),
  'libglib-2.0.so.0': t64('libglib2.0-0'),
  'libgobject-2.0.so.0': t64('libglib2.0-0'),
  'libgtk-3.so.0': t64('libgtk-3-0'),
  'libnspr4.so': 'libnspr4',
  'libnss3.so': 'libnss3',
  'libnssutil3.so': 'libnss3',
  'libpango-1.0.so.0': 'libpango-1.0-0',
  'libsmime3.so': 'libnss3',
  'libstdc++.so.6': 'libstdc++6',
  'libudev.so.1': 'libudev1',
  'libxcb.so.1': 'libxcb1',
  'libxkbcommon.so.0': 'libxkbcommon0',
};

/** Electron loads these while it runs: for windows on X11, and for notifications. */
export const loadedLibraries = {
  'libX11-xcb.so.1': 'libx11-xcb1',
  'libnotify.so.4': 'libnotify4',
};

const libraries = { ...linkedLibraries, ...loadedLibraries };

/** Leaves out a library that is not in the table. */
export function debianDependencies(names = Object.keys(libraries)) {
  return [...new Set(names.flatMap((name) => libraries[name] ?? []))];
}

/** Names the libraries themselves, because Fedora, RHEL and openSUSE name their packages differently. */
export function rpmDependencies(names = Object.keys(libraries)) {
  return names.map((name) => `${name}()(64bit)`);
}
