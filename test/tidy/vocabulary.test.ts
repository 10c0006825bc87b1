/**
 * Checks that owners and buyers see one plain term for each thing. Protocol terms may appear only on operator pages and under
 * "Details".
 */
import { expect, test } from 'vitest';
import { projectFiles, readProjectFile } from './project.ts';
import { saidInSource } from './said-in-source.ts';

/** Each key is a term to use. Its value is a regular expression for the terms to avoid. */
const vocabulary = {
  en: {
    buyer: 'consumers?|CSPs?',
    'request, or condition': 'requirements?|predicates?',
    offer: 'grants?|purchases?',
    proof: 'segments?|verified by (?:the )?contract',
    deposit: 'bonds?',
    'locked price': 'escrow',
    'checked by the operator': 'arbiters?|verdicts?',
    recorded: 'final in block|on (?:the )?chain',
    balance: 'credit(?:s|ed)?|accounts?|withdraw(?:s|n|als?)?',
    member: 'applicants?|PKG applications?',
    'storage node': 'proxy|proxies',
  },
  de: {
    Besitzer: 'Eigentümer[ns]?',
    Käufer: '(?:Verbraucher|Abnehmer)[ns]?',
    'Anfrage, oder Bedingung': 'Anforderung(?:en)?|Prädikate?',
    Angebot: 'Freigaben?',
    Nachweis: 'Beweis(?:e|es|en)?|Segment(?:e|en)?',
    Kaution: 'Pfand',
    'hinterlegter Preis': 'Treuhand',
    'vom Betreiber geprüft': 'Schieds(?:richter|leute|spruch)',
    eingetragen: 'endgültig in Block|(?:in|auf) der Chain',
    Guthaben: 'Gutschrift|Kontos?|Konten|abheben',
    Mitglied: '(?:Antragsteller|Bewerber)[ns]?',
    Speicherknoten: 'Proxys?',
  },
};

/** The check ignores placeholders. It also ignores phrases in which a forbidden term has another meaning, such as "web proxy". */
const exceptions = /\{\{.*?\}\}|user account|web[ -]proxy/gi;
const operatorAreas = ['network', 'overview', 'members', 'storage', 'settlement'];
/** Matches the names of the texts that are shown under "Details". A name has the form `area:key`. */
const details = /^activity:field\./;
/** Matches the source files that hold the texts of the menu, of notifications and of trade errors. */
const saidToTraders =
  /^electron\/(?:main\/(?:menu|tray)|processes\/vault-(?!first))|^core\/(?:sharing\/trade\/|services\/(?:buying|selling|catalogue|terms|origin))/;

function faultsIn(text: string, language: keyof typeof vocabulary): string[] {
  return Object.entries(vocabulary[language]).flatMap(([term, replaced]) => {
    const found = new RegExp(`(?<!\\p{L})(?:${replaced})(?!\\p{L})`, 'iu').exec(text.replace(exceptions, ''));
    return found === null ? [] : `"${found[0]}" should be "${term}"`;
  });
}

test.each(['en', 'de'] as const)('the screens of owners and buyers use the plain terms in %s', (language) => {
  const texts = projectFiles().flatMap((file) => {
    const area = new RegExp(`^renderer/texts/${language}/(.*)\\.json$`).exec(file)?.[1];
    if (area === undefined || operatorAreas.includes(area)) return [];
    return Object.entries<string>(JSON.parse(readProjectFile(file))).map(([key, text]) => ({ name: `${area}:${key}`, text }));
  });
  expect(texts.length).toBeGreaterThan(500);
  expect(
    texts.flatMap(({ name, text }) => (details.test(name) ? [] : faultsIn(text, language).map((fault) => `${name}: ${fault}`))),
  ).toEqual([]);
});

test('the menu, notifications and trade errors use the plain terms', () => {
  const german = JSON.parse(readProjectFile('electron/texts/de.json')) as Record<string, string>;
  const said = [...saidInSource().templates].filter(([, file]) => saidToTraders.test(file));
  expect(said.length).toBeGreaterThan(50);
  expect(
    said.flatMap(([text, file]) =>
      [...faultsIn(text, 'en'), ...faultsIn(german[text] ?? '', 'de')].map((fault) => `${file}: ${text} ${fault}`),
    ),
  ).toEqual([]);
});

test('the check matches only whole words, and ignores placeholders and exceptions', () => {
  expect(faultsIn('The Proxy holds your bond.', 'en')).toEqual(['"bond" should be "deposit"', '"Proxy" should be "storage node"']);
  expect(faultsIn('A vagabond has a user account and {{escrow}} coins.', 'en')).toEqual([]);
});
