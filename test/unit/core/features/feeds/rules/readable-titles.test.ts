/** Tests the column titles that the app suggests for a source's series. */
import { expect, test } from 'vitest';
import { readableTitles } from '../../../../../../core/features/feeds/rules/readable-titles.ts';

test.each([
  ['mqtt', 'plant/press1/motor/current', 'Current'],
  ['mqtt', 'acme/berlin/tank_level.value', 'Tank level'],
  ['mqtt', 'tele/plug/SENSOR.ENERGY.ApparentPower', 'Apparent power'],
  ['mqtt', 'hall/meter/voltage/L1', 'Voltage L1'],
  ['mqtt', 'roof/air.PM2.5', 'PM2.5'],
  ['mqtt', 'basin/pH', 'pH'],
  ['mqtt', 'value', 'Value'],
  ['opcua', 'Line2.Belt.Speed (km/h)', 'Speed (km/h)'],
  ['influx', 'meter.energy_MWh gateway.acme.example north', 'Energy MWh'],
  ['influx', 'mqtt_consumer.value gateway7 plant/press1/force', 'Force'],
  ['folder', 'Temp. in/out', 'Temp. in/out'],
  ['folder', 'plant/press1/force', 'Force'],
])('the %s series %s is called %s', (kind, name, title) => {
  expect(readableTitles([name], kind)).toEqual([title]);
});

test('adds only the part that tells two series apart', () => {
  const topics = ['acme/press1/motor/current', 'acme/press2/motor/current', 'acme/press2/force'];
  expect(readableTitles(topics, 'mqtt')).toEqual(['Press 1 current', 'Press 2 current', 'Force']);
  expect(readableTitles(['oven.heat gateway north', 'oven.heat gateway south'], 'influx')).toEqual(['North heat', 'South heat']);
});

test('repeats no title of the table', () => {
  const titles = readableTitles(['a/time', 'a/force', 'a/oil_temp', 'a/oilTemp'], 'mqtt', ['force']);
  expect(titles).toEqual(['Time 2', 'Force 2', 'Oil temp', 'Oil temp 2']);
});
