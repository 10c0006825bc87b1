/** Checks the list of stored documents against the code, and generates docs/reference/documents.md from it. */
import { expect, test } from 'vitest';
import { type KindName, kindOf, type MemberKind, memberKinds, serviceKinds } from '../../core/platform/rules/documents/document-kinds.ts';
import { projectFiles, readProjectFile } from './project.ts';

const kinds = [...Object.keys(memberKinds), ...Object.keys(serviceKinds)] as KindName[];
const sources = projectFiles().filter((file) => /^(core|electron)\/.*\.ts$/.test(file));
const schemaFiles = sources.flatMap((file) =>
  [...readProjectFile(file).matchAll(/\b(?:singleDocument|documentFamily)\(\s*'([\w-]+)'/g)].map(([, kind]) => ({ kind, file })),
);

test('each kind gets its schema in exactly one place', () => {
  expect(schemaFiles.map(({ kind }) => kind).sort()).toEqual(kinds.toSorted());
});

test('no family hides another kind', () => {
  const families = kinds.filter((kind) => kind.endsWith('-'));
  expect(kinds.filter((kind) => families.some((family) => family !== kind && kind.startsWith(family)))).toEqual([]);
  expect(families.map((family) => kindOf(`${family}12-ab`))).toEqual(families);
});

test('the specification lists every kind', async () => {
  const source = readProjectFile('core/platform/rules/documents/document-kinds.ts');
  const contentOf = (kind: string) =>
    new RegExp(`/\\*\\* (.*) \\*/\\n  '?${kind}'?:`).exec(source)?.[1] ?? expect.fail(`${kind} has no comment`);
  const nameOf = (kind: string) => `\`${kind}${kind.endsWith('-') ? 'ID' : ''}\``;
  const linkOf = (kind: string) => `[${nameOf(kind)}](../../${schemaFiles.find((each) => each.kind === kind)?.file})`;
  const words = (decision: string) => decision.replaceAll('-', ' ');
  const row = (...cells: string[]) => `| ${cells.join(' | ')} |`;

  const members = Object.entries<MemberKind>(memberKinds).map(([name, kind]) => {
    const belongsTo = 'whenDeleted' in kind ? `${nameOf(kind.belongsTo)}: ${words(kind.whenDeleted)}` : '';
    return row(linkOf(name), contentOf(name), belongsTo, words(kind.afterPhrase), words(kind.afterNetwork));
  });
  const services = Object.entries(serviceKinds).map(([name, home]) => row(linkOf(name), contentOf(name), home));
  const page = `# The documents of a home

A home stores these kinds of [encrypted document](../spec/formats-files.md#encrypted-documents), and writes no others. It keeps a document of an unknown kind, also in backups. Each name links to its schema. \`npm test -- tidy/documents -u\` generates this page from \`core/platform/rules/documents/document-kinds.ts\`.

## Members

- **Belongs to** names the record with the same id, and what happens when that record is deleted. A dataset is unused if no offer, part or copy outlasts it.
- **Phrase** says what a [restore from the recovery phrase](../spec/recovery.md#restoring-from-the-recovery-phrase) does. The program makes some documents again when it needs them. Only a backup holds a lost one.
- **Network** says what [the reconciliation](../spec/recovery.md#after-a-restore-of-the-network) does after a restore of the network.

${row('Name', 'Content', 'Belongs to', 'Phrase', 'Network')}
${row('---', '---', '---', '---', '---')}
${members.join('\n')}

## Operators and services

A network's backup restores these homes whole.

${row('Name', 'Content', 'Home')}
${row('---', '---', '---')}
${services.join('\n')}
`;
  await expect(page).toMatchFileSnapshot('../../docs/reference/documents.md');
});
