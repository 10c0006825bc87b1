/**
 * Translates the messages that `core` and the main process create (core/base/sentence.ts). The English text is in the source code.
 * `texts/de` has the German text for every sentence template.
 */
import { type LocalizedText, type Speech, spoken } from '../core/base/sentence.ts';
import { type Language, languageName } from '../core/platform/operations/shapes.ts';
import { german } from './texts/german.ts';

/** Re-exported for the renderer. */
export { english, type LocalizedText, say } from '../core/base/sentence.ts';

/** The locale that formats numbers and times in each language. */
export const localeOf: Readonly<Record<Language, string>> = { en: 'en-GB', de: 'de-DE' };

const catalogues: Readonly<Record<Language, Readonly<Record<string, string>>>> = { en: {}, de: german };

/**
 * Returns the language that the user chose.
 * If the choice is `system`, returns the first supported language in `preferred`, or English if there is none.
 */
export function chosenLanguage(choice: 'system' | Language, preferred: readonly string[]): Language {
  if (choice !== 'system') return choice;
  return preferred.flatMap((tag) => languageName.safeParse(tag.toLowerCase().split(/[-_]/)[0]).data ?? [])[0] ?? 'en';
}

/** Returns the decimal mark of a system's locale. Its name may be one that `Intl` refuses, such as `C` or `de-DE@euro`. */
export function decimalMarkOf(systemLocale: string): '.' | ',' {
  const locale = /^[a-z]{2,3}(?:-[A-Z]{2})?\b/.exec(systemLocale.replace('_', '-'))?.[0] ?? 'en';
  return (1.5).toLocaleString(locale).includes(',') ? ',' : '.';
}

/** Translates a sentence and fills in its values. */
export function inLanguage(message: LocalizedText, language: Language): string {
  return spoken(message, formatters[language]);
}

/** Removes hints at command-line options, such as " (--replace)", from a message. The app has its own controls for these options. */
const withoutFlags = (template: string) => template.replaceAll(/ \(--[a-z-]+\)/g, '');

const quotationMarks: Readonly<Record<Language, string>> = { en: '“$1”', de: '„$1“' };

/** Messages enclose a command in backticks, as is usual in a terminal. The app shows quotation marks instead. */
const withQuotedCommands = (template: string, language: Language) => template.replaceAll(/`([^`]+)`/g, quotationMarks[language]);

function createFormatter(language: Language): Speech {
  const catalogue = catalogues[language];
  // By default, Intl keeps three decimals, and would show 0.0004 as 0.
  const numbers = new Intl.NumberFormat(localeOf[language], { useGrouping: 'min2', maximumSignificantDigits: 17 });
  const moments = new Intl.DateTimeFormat(localeOf[language], { dateStyle: 'medium', timeStyle: 'medium' });
  return {
    template(english) {
      const translated = Object.hasOwn(catalogue, english) ? (catalogue[english] as string) : english;
      return withQuotedCommands(withoutFlags(translated), language);
    },
    number: (value) => numbers.format(value),
    moment: ({ atMs }) => moments.format(atMs),
  };
}

const formatters: Readonly<Record<Language, Speech>> = { en: createFormatter('en'), de: createFormatter('de') };
