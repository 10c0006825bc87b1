/**
 * A translatable sentence consists of an English template and the values for the template's placeholders.
 * The template is also the key under which the translation catalogues store the sentence.
 * The command line and logs use English, and the app's screens use the user's language.
 */

/** A point in time, in Unix milliseconds. */
interface Moment {
  readonly atMs: number;
}

/** A number such as `-0.001` that keeps all its digits. Only its decimal mark depends on the language. */
interface ExactNumber {
  readonly decimal: string;
}

/**
 * The value for a placeholder. Strings are inserted unchanged. Numbers and moments are formatted for the user's language.
 * Nested sentences are translated.
 */
export type SentenceValue = string | number | ExactNumber | Moment | Sentence;

/** A sentence or phrase with the placeholders `{0}`, `{1}` and so on. */
export interface Sentence {
  readonly template: string;
  readonly values: readonly SentenceValue[];
}

/** A message for the user. A plain string is treated as a sentence without placeholders. */
export type LocalizedText = string | Sentence;

/** Template tag that creates a sentence: say`There is no file ${path}.` */
export function say(parts: TemplateStringsArray, ...values: readonly (SentenceValue | bigint | Date)[]): Sentence {
  return {
    template: parts.reduce((text, part, index) => `${text}{${index - 1}}${part}`),
    values: values.map((value) => {
      if (value instanceof Date) return { atMs: value.getTime() };
      return typeof value === 'bigint' ? String(value) : value;
    }),
  };
}

/**
 * Wraps a string as a sentence. Use this when the string becomes a value in another sentence and must be translated.
 * A plain string would be inserted unchanged.
 */
export function sentenceOf(message: LocalizedText): Sentence {
  return typeof message === 'string' ? { template: message, values: [] } : message;
}

/** Prepares a sentence for sending to another process. A sentence without values becomes a string. Other sentences stay unchanged. */
export function plainly(sentence: Sentence): LocalizedText {
  return sentence.values.length === 0 ? sentence.template : sentence;
}

/** Wraps external text that must not be translated. */
export function verbatim(text: string): Sentence {
  return { template: '{0}', values: [text] };
}

export function listed(parts: readonly Sentence[], separator: string): Sentence {
  return { template: parts.map((_, index) => `{${index}}`).join(separator), values: parts };
}

/** The translation and formatting rules of a language. */
export interface Speech {
  readonly template: (english: string) => string;
  readonly number: (value: number) => string;
  readonly moment: (moment: Moment) => string;
}

const englishAsWritten: Speech = {
  template: (template) => template,
  number: String,
  moment: ({ atMs }) => new Date(atMs).toISOString(),
};

export function spoken(message: LocalizedText, speech: Speech): string {
  if (typeof message === 'string') return speech.template(message);
  const written = message.values.map((value) => {
    if (typeof value === 'string') return value;
    if (typeof value === 'number') return speech.number(value);
    if ('decimal' in value) return value.decimal.replace('.', speech.number(0.5).charAt(1));
    return 'atMs' in value ? speech.moment(value) : spoken(value, speech);
  });
  return speech.template(message.template).replaceAll(/\{(\d+)\}/g, (placeholder, index: string) => written[Number(index)] ?? placeholder);
}

/** Renders a sentence in English, for logs and the command line. */
export function english(message: LocalizedText): string {
  return spoken(message, englishAsWritten);
}
