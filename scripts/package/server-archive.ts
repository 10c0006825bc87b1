/**
 * Adds the folder `server` to the archive that `npm pack` has just written (docs/releasing.md#the-npm-package).
 * Invariant: after a failure there is no archive, so nobody publishes one without that folder.
 */
import { createReadStream, createWriteStream, readFileSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import { platformPackages, root, serverFiles } from './server-files.ts';

/** npm gives all files this time, so that equal sources make equal archives. */
const mtime = new Date('1985-10-26T08:15:00Z');

const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const { INIT_CWD = '', npm_config_pack_destination: destination = '' } = process.env;
const archive = resolve(INIT_CWD, destination, `${manifest.name}-${manifest.version}.tgz`);
const sources = `${archive}.sources`;
const partial = `${archive}.partial`;
const packed = pack();

function add(name: string, content: Buffer | string, mode = 0o644): void {
  packed.entry({ name, size: Buffer.byteLength(content), mode, mtime }).end(content);
}

async function addAll(): Promise<void> {
  const dependencies = Object.fromEntries(platformPackages.map((name) => [name, manifest.dependencies[name]]));
  const scheme = { types: './server/core/scheme/index.d.ts', default: './server/core/scheme/index.js' };
  const exports = { ...manifest.exports, './scheme': scheme };
  const serverManifest = JSON.stringify({ ...manifest, scripts: {}, dependencies, exports }, null, 2);
  for await (const entry of createReadStream(sources).pipe(createGunzip()).pipe(extract())) {
    const { name } = entry.header;
    // npm's modes depend on the user's umask.
    const mode = (entry.header.mode ?? 0) & 0o100 ? 0o755 : 0o644;
    const content = await buffer(entry);
    add(name, name === 'package/package.json' ? serverManifest : content, mode);
  }
  for await (const [name, content] of serverFiles()) add(`package/server/${name}`, content);
  packed.finalize();
}

renameSync(archive, sources);
try {
  await Promise.all([addAll(), pipeline(packed, createGzip(), createWriteStream(partial))]);
  renameSync(partial, archive);
} finally {
  for (const file of [sources, partial]) rmSync(file, { force: true });
}
