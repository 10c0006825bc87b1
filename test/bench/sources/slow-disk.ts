/** Loaded before a source's process. It makes the journal's disk take 100 kB a second. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { writeFileSync } = fs;
fs.writeFileSync = (file, data, options) => {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Buffer.byteLength(data) / 100);
  writeFileSync(file, data, options);
};
syncBuiltinESMExports();
