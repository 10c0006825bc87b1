/**
 * Measures the sources that connect to machines. Needs Mosquitto and Linux's /proc.
 * `--only ROW,ROW` chooses rows, and `--minutes` says for how long the memory is watched.
 */
import { parseArgs } from 'node:util';
import { mqtt } from './sources/mqtt.ts';
import { opcua } from './sources/opcua.ts';

const rows = { mqtt, opcua };
const { values } = parseArgs({
  options: { only: { type: 'string', default: Object.keys(rows).join() }, minutes: { type: 'string', default: '60' } },
});
const [only, minutes] = [values.only.split(','), Number(values.minutes)];
if (!(minutes > 0) || only.some((name) => !Object.hasOwn(rows, name))) {
  process.stderr.write(`usage: npm run bench -- sources [--only ${Object.keys(rows).join()}] [--minutes NUMBER]\n`);
  process.exit(2);
}
for (const [name, row] of Object.entries(rows)) if (only.includes(name)) await row(minutes);
