/** Checks that the binaries in an unpacked app import only libraries that a user's computer has. A build machine has many more. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { linkedLibraries, loadedLibraries } from '../setup/linux-libraries.mjs';
import { elfImports, machOImports, peImports } from './binary-imports.mjs';

/** These come with libc.so.6. */
const partOfGlibc = /^(?:ld-linux.*|libdl|libm|libpthread|librt)\.so/;
/** These come with Windows 10 and 11, as do all whose names begin with `api-ms-win-`. The Visual C++ runtime does not. */
const partOfWindows = `
  advapi32 bcrypt bcryptprimitives cfgmgr32 combase comctl32 comdlg32 crypt32 d3d9 d3d11 d3d12 dbghelp dhcpcsvc dwmapi dwrite dxgi gdi32
  iphlpapi kernel32 msvcrt ncrypt ntdll ole32 oleaut32 propsys psapi rpcrt4 secur32 setupapi shell32 shlwapi ucrtbase uiautomationcore
  user32 userenv version winhttp winmm wintrust ws2_32`
  .trim()
  .split(/\s+/)
  .map((name) => `${name}.dll`);
/** A library of macOS, or one that is found relative to the app, such as `@rpath/libffmpeg.dylib`. */
const partOfMacOsOrApp = /^(?:\/usr\/lib\/|\/System\/Library\/|@|\.\/)/;

/** For Linux, returns the libraries that a binary links but the table lacks, and those of the table that no binary uses. */
function compareLibraries(folder) {
  const files = filesIn(folder);
  const used = new Set();
  for (const { parentPath, name } of files) {
    // Native modules also bring a binary for musl, on which Electron does not run.
    if (name.includes('musl')) continue;
    const content = readFileSync(path.join(parentPath, name));
    const imports = elfImports(content);
    if (imports === undefined) continue;
    for (const library of imports) used.add(library);
    for (const library of Object.keys(loadedLibraries)) if (content.includes(library)) used.add(library);
  }
  const listed = Object.keys({ ...linkedLibraries, ...loadedLibraries });
  const available = [...listed, ...files.map(({ name }) => name)];
  return {
    missing: [...used].filter((library) => !available.includes(library) && !partOfGlibc.test(library)),
    unused: listed.filter((library) => !used.has(library)),
  };
}

/** For Linux, describes the libraries that the table lacks, or returns undefined. Prints a warning about unused entries. */
export function describeMissingLibraries(folder) {
  const { missing, unused } = compareLibraries(folder);
  const table = 'scripts/setup/linux-libraries.mjs';
  // A needless dependency breaks nothing, so it must not stop a release.
  if (unused.length > 0) console.warn(`warning: no binary uses ${unused.join(', ')}. Remove each from ${table}`);
  if (missing.length === 0) return undefined;
  return `a new computer may lack ${missing.join(', ')}. Add each to ${table}`;
}

/** For Windows or macOS, returns each file that imports a library which neither a new system nor the package has. */
export function findMissingImports(folder, platform) {
  const files = filesIn(folder);
  const packaged = files.map(({ name }) => name.toLowerCase());
  return files.flatMap(({ parentPath, name }) => {
    const file = path.join(parentPath, name);
    const content = readFileSync(file);
    const missing = platform === 'win32' ? missingOnWindows(name, content, packaged) : missingOnMacOs(content);
    return [...new Set(missing)].map((library) => ({ file: path.relative(folder, file), library }));
  });
}

function missingOnWindows(name, content, packaged) {
  // Without the runtime, core/platform/home/argon2id.ts uses WebAssembly instead of this file.
  const optional = name === 'argon2.win32-x64-msvc.node' ? ['vcruntime140.dll', 'vcruntime140_1.dll'] : [];
  const accepted = [...partOfWindows, ...packaged, ...optional];
  const imports = peImports(content)?.map((library) => library.toLowerCase()) ?? [];
  return imports.filter((library) => !library.startsWith('api-ms-win-') && !accepted.includes(library));
}

function missingOnMacOs(content) {
  return machOImports(content)?.filter((library) => !partOfMacOsOrApp.test(library)) ?? [];
}

function filesIn(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
}
