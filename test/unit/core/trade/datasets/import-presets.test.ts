/** The presets here are stored data of released versions: never change them. */
import { expect, test } from 'vitest';
import { upgradePreset } from '../../../../../core/trade/datasets/import-presets.ts';

const loss =
  '["The column \\"{0}\\" is rounded to steps of {1}: {2} becomes {3}. Finer steps do not fit its range from {4} to {5}.","meter"]';

test.each([
  ['no accepted topics', { answers: {} }, { defaultsToUtc: true }, []],
  ['an open zone', { answers: { earlierRules: false, legacySeries: false }, accepted: ['["checked"]', '["detection","2"]'] }, {}, []],
  ['a chosen zone', { answers: { zone: '+01:00', acceptsNewTimes: true }, accepted: ['["zone"]'] }, { zone: '+01:00' }, []],
  ['the largest table', { answers: {}, accepted: ['["table"]'] }, {}, []],
  ['joined tables', { answers: {}, accepted: ['["checked"]', '["table"]'] }, {}, ['["table"]']],
  ['unknown codes', { answers: { badUnknowns: ['7', '8'], codes: { 8: 'good' } }, accepted: [] }, { codes: { 7: 'bad', 8: 'good' } }, []],
  ['a bad code', { answers: {}, accepted: ['["quality-code","7","bad"]'] }, { codes: { 7: 'bad' } }, ['["quality-code","7","bad"]']],
  [
    'English sentences',
    {
      answers: {},
      accepted: ['In which time zone are the times?', 'Is -9999 a reading? It is far from all other values in its column.', loss],
    },
    { defaultsToUtc: true, decided: { missing: ['-9999'] } },
    ['["sentinel","-9999"]', '["rounded-to-steps","meter"]'],
  ],
])('converts a preset with %s, and only once', (_, old, answers, accepted) => {
  const upgraded = upgradePreset(old);
  expect(upgraded).toEqual({ answers: { decided: {}, ...answers }, accepted });
  expect(upgradePreset(upgraded)).toEqual(upgraded);
});
