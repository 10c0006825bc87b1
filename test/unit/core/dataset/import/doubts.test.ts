/** Tests the keys by which presets remember accepted warnings. The expected keys are stored data: never change them. */
import { expect, test } from 'vitest';
import { requireSettled, topicsOf } from '../../../../../core/dataset/import/doubts.ts';
import { readTable } from '../../../../../core/dataset/import/reading.ts';
import { textSource } from '../../../../kit/tables/text-source.ts';

test.each([
  ['time,level\n2026-01-01 08:00,1\n2026-01-01 09:00,2', '["zone"]', 'In which time zone are the times?'],
  ['level\n1\n2\nERR\n3\n4', '["missing-number","ERR"]', 'Does "ERR" stand for a missing number?'],
  ['level\n1\n2\n-9999\n3', '["sentinel","-9999"]', 'Is -9999 a reading? It is far from all other values in its column.'],
  [
    'a (gal),b (gal),c (gal),d (gal)\n1,2,3,4\n5,6,7,8',
    '["ambiguous-unit","gal","a (gal)","b (gal)","c (gal)","d (gal)"]',
    'The unit "gal" of "a (gal)", "b (gal)", "c (gal)" and 1 more has several meanings. Which one is right?',
  ],
  [
    'meter\n0.000001\n400000.000004\n200000.5\n300000.25',
    '["rounded-to-steps","meter"]',
    '["The column \\"{0}\\" is rounded to steps of {1}: {2} becomes {3}. Finer steps do not fit its range from {4} to {5}.","meter"]',
  ],
])('the warning about %j stays accepted in another wording, also in a released preset', async (text, key, releasedKey) => {
  const { questions, losses } = await readTable(textSource(text));
  const reworded = {
    questions: questions.map((question) => ({ ...question, about: 'Reworded' })),
    losses: losses.map((loss) => ({ ...loss, template: 'Reworded' })),
  };
  expect(topicsOf(reworded)).toEqual([key]);
  expect(() => requireSettled(reworded, { accepted: [key] })).not.toThrow();
  expect(() => requireSettled(reworded, { accepted: [releasedKey] })).not.toThrow();
  expect(() => requireSettled(reworded, { accepted: ['["missing-number","other"]'] })).toThrow('Reworded');
});
