/** Tests the keys by which presets remember accepted warnings. The expected keys are stored data: never change them. */
import { expect, test } from 'vitest';
import { requireSettled, topicsOf } from '../../../../../core/dataset/import/doubts.ts';
import { readTable } from '../../../../../core/dataset/import/reading.ts';
import { textSource } from '../../../../kit/tables/text-source.ts';

test.each([
  ['level\n1\n2\nERR\n3\n4', '["missing-number","ERR"]'],
  ['level\n1\n2\n-9999\n3', '["sentinel","-9999"]'],
  ['a (gal),b (gal),c (gal),d (gal)\n1,2,3,4\n5,6,7,8', '["ambiguous-unit","gal","a (gal)","b (gal)","c (gal)","d (gal)"]'],
  ['meter\n0.000001\n400000.000004\n200000.5\n300000.25', '["rounded-to-steps","meter"]'],
])('the warning about %j stays accepted in another wording', async (text, key) => {
  const { questions, losses } = await readTable(textSource(text));
  const reworded = {
    questions: questions.map((question) => ({ ...question, needsAnswer: true, about: 'Reworded' })),
    losses: losses.map((loss) => ({ ...loss, needsAnswer: true, template: 'Reworded' })),
  };
  expect(topicsOf(reworded)).toEqual([key]);
  expect(() => requireSettled(reworded, { accepted: [key] })).not.toThrow();
  expect(() => requireSettled(reworded, { accepted: ['["missing-number","other"]'] })).toThrow('Reworded');
});
