/** Tests how spellings of units are read, found in titles, and written for people. */
import { describe, expect, test } from 'vitest';
import { unitForPeople } from '../../../../../core/dataset/units/for-people.ts';
import { isConverted, isSameUnit, isUnit, readUnit, unambiguousSpelling } from '../../../../../core/dataset/units/spelling.ts';
import { titleWithoutUnit, unitInName } from '../../../../../core/dataset/units/titles.ts';
import { doubtfulFactors, doubtfulUnits, names, symbols } from '../../../../../core/dataset/units/vocabulary.ts';

const pairs = (text: string) => text.split(/ \| |\n/).map((pair) => pair.split(' = ') as [string, string]);

describe('readUnit', () => {
  test.each(
    pairs(`ML/d = ML/d | mL/d = mL/d | mJ/cm2 = mJ/cm2 | MJ/m² = MJ/m2 | MN = MN | mN = mN | Mb/s = Mbit/s | MB/s = MBy/s | mWh = mW.h
MWh = MW.h | Mwh = MW.h | kwh = kW.h | KWH = kW.h | kW h = kW.h | kW·h = kW.h | mHz = mHz | MΩ = MOhm | mΩ = mOhm | Mpa = MPa | pA = pA
degrees F = [degF] | degrees C = Cel | deg. C = Cel | deg_C = Cel | ° C = Cel | ºC = Cel | ℃ = Cel | Grad C = Cel | °K = K | [degF] = [degF]
KM/H = km/h | km/hr = km/h | M/S = m/s | L/H = L/h | M3/H = m3/h | m³/h = m3/h | m^3/s = m3/s | ㎥/h = m3/h | m s-1 = m.s-1 | l/min = l/min
inHg = [in_i].m[Hg]/m | mm Hg = mm[Hg] | dB(A) = dBA | bar g = barg | bar(a) = bar | psi = [psi] | psig = psig | pH = [pH] | kVA = kVA
µM = umol/L | mM = mmol/L | nM = nmol/L | nm = nm | Nm = N.m | N m = N.m | Nm³/h = Nm3/h | µS/cm = uS/cm | us/cm = uS/cm | µg/m³ = ug/m3
g/kWh = g/kW/h | W/(m²·K) = W/m2/K | W/m²K = W/m2/K | J/kg·K = J/kg/K | mPa·s = mPa.s | kWh/a = kW.h/a | rpm = /min | °C/min = Cel/min
% RH = % | ‰ = [ppth] | mph = [mi_i]/h | US gal/min = [gal_us]/min | Δ°C = K | Δ°F = [degR] | MBAR = mbar | KPA = kPa | cP = cP
Nl/min = NL/min | oC = Cel | lb-ft = [ft_i].[lbf_av] | mOhm = mOhm | Mohm = MOhm`),
  )('reads %s as %s', (spelling, code) => {
    expect(readUnit(spelling)).toEqual({ recorded: code, meanings: [code] });
  });

  test.each(
    'g G mg mb Mm3 Mm ML ML/min MG/L mwh MWH mw mhz MA MV T H gal gpm ton kt hp ppt l/m kW/h J/kg.K MT Mbar mohm MOHM nl'.split(' '),
  )('finds several meanings of %s, and leaves it unconverted', (spelling) => {
    const { recorded, meanings } = readUnit(spelling);
    expect(meanings.length).toBeGreaterThan(1);
    expect(isConverted(recorded)).toBe(false);
    expect(unitForPeople(recorded).normalize('NFKC').replace('·', '.')).toBe(spelling);
  });

  test.each(['m a s l', 'm.a.s.l', 'kg N', 'V DC max', 'ft lb', 'P', 'a', 'dam', 'H2', 'N2', 'MMBtu', 'sq m', 'x10 kW', '1000 m3', 'nH'])(
    'does not know %s, and leaves it unconverted',
    (spelling) => {
      const { recorded, meanings } = readUnit(spelling);
      expect([meanings, isConverted(recorded)]).toEqual([[], false]);
    },
  );

  test.each([
    ['g', 'Accel X', '[g]'],
    ['g', 'Net weight', 'g'],
    ['mb', 'Baro', 'mbar'],
    ['F', 'Outside', '[degF]'],
    ['F', 'Capacitance', 'F'],
    ['kn', 'Wind speed', '[kn_i]'],
    ['nm', 'Torque', 'N.m'],
    ['°C', 'Delta T', 'K'],
    ['°C', 'ΔT supply', 'K'],
    ['degC', 'tempDiff', 'K'],
    ['°F', 'Temperature difference', '[degR]'],
    ['°C', 'Diffuser temperature', 'Cel'],
    ['°C (no difference)', 'Delta T', 'Cel'],
  ])('reads %s under the title "%s" as %s', (spelling, title, code) => {
    expect(readUnit(spelling, title).meanings).toEqual([code]);
  });

  test.each([
    ['°C', 'Delta pump', ['Cel', 'K']],
    ['°C', 'Superheat', ['Cel', 'K']],
    ['m3/m', 'Flow', ['m3/min', 'm3/m']],
    ['deg', 'Temp', ['Cel', '[degF]']],
  ])('is not sure of %s under the title "%s"', (spelling, title, meanings) => {
    expect(readUnit(spelling, title).meanings).toEqual(meanings);
  });

  test('never reads a prefix as one that differs only in its letter case', () => {
    const swapped = [...symbols].filter(([symbol]) => /^[mM]../.test(symbol) || /^[mM][A-Z]/.test(symbol));
    const wrong = swapped.filter(([symbol, code]) => {
      const { meanings } = readUnit((symbol.startsWith('m') ? 'M' : 'm') + symbol.slice(1));
      return meanings.length === 1 && meanings[0] === code && !['min', 'mol'].includes(symbol);
    });
    expect(wrong.map(([symbol]) => symbol)).toEqual([]);
  });
});

test("each meaning of a unit's spelling has a readable spelling that is unambiguous", () => {
  const spellings = [...symbols.keys(), ...names.keys(), ...doubtfulUnits.keys(), ...doubtfulFactors.keys(), '°C', '°F'];
  const lost = ['', 'Delta pump temp', 'Wind speed'].flatMap((title) =>
    [...spellings, ...spellings.map((text) => text.toUpperCase()), ...spellings.map((text) => `${text}/h`)]
      .flatMap((spelling) => readUnit(spelling, title).meanings)
      .filter((code) => {
        const { recorded, meanings } = readUnit(unambiguousSpelling(code, title), title);
        return meanings.length !== 1 || !isSameUnit(recorded, code);
      })
      .map((code) => `${title}: ${code}`),
  );
  expect([...new Set(lost)]).toEqual([]);
});

test.each(
  pairs(`Cel = °C | [degF] = °F | kW.h = kWh | m3/h = m³/h | ug/m3 = µg/m³ | g/kW/h = g/kWh | kW/h = kW/h | N.m = N·m | /min = 1/min | kOhm = kΩ
[in_i].m[Hg]/m = inHg | mm[Hg] = mmHg | [psi] = psi | [ppm] = ppm | [pH] = pH | [gal_us]/min = US gal/min | MBy/s = MB/s | m.s-1 = m·s⁻¹
{g} = g | Cel/min = °C/min | [Btu_IT]/h = Btu/h | kg CO2 = kg CO2 | Celsius = Celsius | units = units | deg = °`),
)('writes %s as %s', (code, spelling) => {
  expect(unitForPeople(code)).toBe(spelling);
});

describe('titles', () => {
  test.each([
    ['Pressure [bar]', 'bar', 'Pressure'],
    ['stored_mWh', 'mWh', 'stored'],
    ['energy_mwh', 'mwh', 'energy'],
    ['Noise dB (A)', 'dB (A)', 'Noise'],
    ['Line (bar g)', 'bar g', 'Line'],
    ['Line (bar(g))', 'bar(g)', 'Line'],
    ['U (W/(m²·K))', 'W/(m²·K)', 'U'],
    ['Temp [°F] ([degF])', '[degF]', 'Temp [°F]'],
    ['Temp (0.1 °C)', '0.1 °C', 'Temp'],
    ['Flow (l/s) (A)', 'l/s', 'Flow (A)'],
    ['Temp, °F (LGR S/N: 1)', '°F', 'Temp (LGR S/N: 1)'],
    ['Pressure in bar', 'bar', 'Pressure'],
    ['Energy x1000 (kWh)', 'kWh x1000', 'Energy x1000'],
    ['Temp*10 (°C)', '°C *10', 'Temp*10'],
    ['Box 10 (°C)', '°C', 'Box 10'],
    ['Rain in 10 min (mm)', 'mm', 'Rain in 10 min'],
    ['Usage (Real energy in kilowatt-hours)', 'kWh', 'Usage'],
    ['temp_c', '°C', 'temp'],
  ])('finds the unit of "%s"', (title, unit, rest) => {
    expect([unitInName(title), titleWithoutUnit(title)]).toEqual([unit, rest]);
  });

  test.each(['Sensor(s)', 'Temperature (min)', 'Latitude (N)', 'Pressure (A)', 'Current (C)', 'Flow (in)', 'Level (T)', 'Gas (CO2)'])(
    'finds no unit in "%s"',
    (title) => {
      expect([unitInName(title), titleWithoutUnit(title)]).toEqual([null, title]);
    },
  );

  test('does not take the names of columns for a row of units', () => {
    expect(['T', 'G', 'P', 'M', 'year', 'Day', ''].filter(isUnit)).toEqual([]);
  });
});
