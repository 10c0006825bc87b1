/**
 * Measures the sources that connect to machines. Needs Mosquitto and Linux's /proc.
 * `--only ROW,ROW` chooses rows, and `--minutes` shortens the rows that watch the memory for an hour.
 *
 * MQTT uses QoS 1, and OPC UA is signed and encrypted. The memory is the mean of 50 sources with the write API, and of 8 with OPC UA.
 */
import { parseArgs } from 'node:util';
import { manySources } from './sources/many.ts';
import { mqtt, mqttHour } from './sources/mqtt.ts';
import { opcua, opcuaHour } from './sources/opcua.ts';

const rows = { mqtt, opcua, many: manySources, 'mqtt-hour': mqttHour, 'opcua-hour': opcuaHour };
const { values } = parseArgs({
  options: { only: { type: 'string', default: Object.keys(rows).join() }, minutes: { type: 'string', default: '60' } },
});
const only = values.only.split(',');
const minutes = Number(values.minutes);
if (!(minutes > 0) || only.some((name) => !Object.hasOwn(rows, name))) {
  process.stderr.write(`usage: npm run bench -- sources [--only ${Object.keys(rows).join()}] [--minutes NUMBER]\n`);
  process.exit(2);
}
for (const [name, row] of Object.entries(rows)) if (only.includes(name)) await row(minutes);
