import { expect, test } from 'vitest';
import { pressTemplate } from '../../../../core/demo/fleet.ts';
import { readTemplate } from '../../../../core/sharing/listings/template.ts';
import { readProjectFile } from '../../../tidy/project.ts';

test("the manual's template is valid, and is the one that the demo uses", () => {
  const [, text = ''] = /^```json\n(.*?)^```/ms.exec(readProjectFile('docs/manual/machine-to-maker.md')) ?? [];
  expect(readTemplate(text)).toEqual(pressTemplate);
});
