/** Checks that the manual states the limits that the code has, and that no command reads a user's file without a limit. */
import { expect, test } from 'vitest';
import { TERMS_LENGTH_MAX } from '../../core/base/licences.ts';
import { jsonDepthMax, jsonValuesMax, smallFileBytesMax } from '../../core/base/limits.ts';
import { passphraseLengthMax } from '../../core/crypto/sealed-document.ts';
import { TEMPLATE_LENGTH_MAX } from '../../core/features/feeds/rules/template.ts';
import { INVITATION_LENGTH_MAX } from '../../core/features/listings/rules/invitation.ts';
import { CEREMONY_FILE_BYTES_MAX } from '../../core/platform/rules/network/ceremony.ts';
import { NETWORK_FILE_BYTES_MAX } from '../../core/platform/rules/network/network-file.ts';
import { PACKAGE_BYTES_MAX } from '../../core/platform/tables/export/data-package.ts';
import { TABLE_BYTES_MAX } from '../../core/program/evidence/archive.ts';
import { INVITEES_MAX } from '../../core/program/operator/invitee-list.ts';
import { projectFiles, readProjectFile } from './project.ts';

const units: Readonly<Record<string, number>> = { MB: 1e6, GB: 1e9, MiB: 2 ** 20, GiB: 2 ** 30, million: 1e6, billion: 1e9 };

test('the manual states the limits of the code', () => {
  const rows = readProjectFile('docs/manual/limits.md').matchAll(/^\| (.+?) \| ([\d,]+) (\w*)/gm);
  const stated = [...rows].map(([, what, digits = '', unit = '']) => [what, Number(digits.replaceAll(',', '')) * (units[unit] ?? 1)]);
  expect(Object.fromEntries(stated)).toMatchObject({
    'size of a small file': smallFileBytesMax,
    'values in its JSON': jsonValuesMax,
    'levels of nesting in its JSON': jsonDepthMax,
    'companies in a list to invite': INVITEES_MAX,
    'terms of use': TERMS_LENGTH_MAX,
    'a template': TEMPLATE_LENGTH_MAX,
    'an invitation': INVITATION_LENGTH_MAX,
    'a network file': NETWORK_FILE_BYTES_MAX,
    'a passphrase': passphraseLengthMax,
    'the table in an evidence file': TABLE_BYTES_MAX,
    'a file of the ceremony': CEREMONY_FILE_BYTES_MAX,
    'a `datapackage.json` to which an export is added': PACKAGE_BYTES_MAX,
  });
});

test("code that gets a user's path reads a whole file only with `textFile` or `fileBytes`, which have a limit", () => {
  const getsPaths = /^(?:core\/(?:cli|trade|program\/(?:handlers|member|operator))|electron\/main\/calls)\/.*\.ts$/;
  const readsAnySize = /\b(?:readFile|readFileSync|storedText)\(/;
  expect(projectFiles().filter((file) => getsPaths.test(file) && readsAnySize.test(readProjectFile(file)))).toEqual([]);
});
