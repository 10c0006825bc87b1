import { expect, test } from 'vitest';
import { roleOf } from '../../../../core/dataset/column-role.ts';

const values = (count: number, valueAt: (index: number) => number) => Array.from({ length: count }, (_, index) => valueAt(index));

test.each([
  ['counter', 'parts GoodParts part_count PARTCNT Stückzahl Zaehlerstand Betriebsstunden total_kWh line/Counter1/value errorCount'],
  ['code', 'code ErrorCode alarm_no Fehlernummer Störung DB10.StatusWord recipe temp_alarm ToolID'],
  ['state', 'state MachineStatus Betriebsart isRunning door_open op-mode'],
  ['measurement', 'power_active temp_tool_2 oven.oil,state=on'],
  ['measurement', 'temp total_power error_rate parts_per_hour cycle_time state_of_charge press/status/oil encoder country Öltemperatur'],
])('knows a %s by its name', (role, names) => {
  expect(names.split(' ').filter((title) => roleOf({ title, unit: '' }) !== role)).toEqual([]);
});

test.each<[string, string, string, number[]]>([
  ['counter', 'DB1.DBD4', '', values(60, (at) => 182_340 + 0.7 * at)],
  ['counter', 'x', '', values(60, (at) => (at < 30 ? 5153 + at : at - 30))],
  ['counter', 'water', 'm3', values(600, (at) => Math.floor(at / 50))],
  ['counter', 'flow total', '', values(60, (at) => at / 4)],
  ['counter', 'main', 'kW.h', []],
  ['code', 'x', '', values(60, (at) => (at > 40 ? 404 : 0))],
  ['state', 'x', '', values(60, (at) => Math.floor(at / 7) % 4)],
  ['measurement', 'x', '', values(60, (at) => 20 + (Math.floor(at / 7) % 3))],
  ['measurement', 'x', '', values(600, (at) => 50 + Math.sin(at / 30))],
  ['measurement', 'temp', '', values(60, (at) => 70 + at / 2)],
  ['measurement', 'x', 'Cel', values(60, (at) => 70 + at / 2)],
  ['measurement', 'following error', '', values(60, Math.sin)],
  ['measurement', 'energy', 'kW.h', values(60, (at) => 5 + Math.sin(at))],
])('finds a %s in the values of %s [%s]', (role, title, unit, seen) => {
  expect(roleOf({ title, unit }, seen)).toBe(role);
});
