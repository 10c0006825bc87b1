/** Gets the answers that an import needs. A terminal asks for each, and a script gets an error that names the options. */
import { AppError, isAppError } from '../../base/app-error.ts';
import { type Consent, isAboutZone, type OpenDoubt } from '../../dataset/import/doubts.ts';
import { type ImportOptions, withOptions } from '../../dataset/import/options.ts';
import { keyOf } from '../../dataset/import/topics.ts';
import { zoneArgument } from '../input/arguments.ts';
import { ask, canAsk, confirms } from '../input/questions.ts';
import { warn } from '../output/output.ts';
import { flagsOf } from './import-flags.ts';

interface Answered extends Consent {
  readonly answers?: ImportOptions;
}

const CHOICES_NAMED = 8;

/** Calls `run` until the file has no open doubt. @throws AppError `IMPORT_NEEDS_OWNER`, and the errors of `run` */
export async function withAnswers<Request extends Answered, Result>(
  given: Request,
  run: (request: Request) => Promise<Result>,
): Promise<Result> {
  let request: Request = { ...given, needsZone: canAsk() };
  for (;;) {
    try {
      return await run(request);
    } catch (error) {
      if (!isAppError(error, 'IMPORT_NEEDS_OWNER') || typeof error.data.doubts !== 'string') throw error;
      const doubts: OpenDoubt[] = JSON.parse(error.data.doubts);
      // An answer can change the other doubts, so the file is read again after each. The zone changes the fewest, and comes last.
      const first = doubts.find(({ topic }) => topic[0] !== 'zone') ?? (doubts[0] as OpenDoubt);
      const answer = canAsk() ? await answerTo(first, request) : null;
      if (answer === null) throw unanswered(doubts);
      request = { ...request, ...answer };
    }
  }
}

/** Returns the fields of the request that the user's answer changes, or null if the user stops. */
async function answerTo({ topic, about, choices }: OpenDoubt, { answers = {}, accepted = [] }: Answered): Promise<Answered | null> {
  if (choices.length === 0 && isAboutZone(topic)) {
    const zone = await askForZone(about);
    return zone === null ? null : zone === 'unknown' ? { needsZone: false } : { answers: { ...answers, zone } };
  }
  const seen = [...accepted, keyOf(topic)];
  if (choices.length === 0) return (await confirms(`${about} Import the file anyway?`)) ? { accepted: seen } : null;
  const chosen = await choose(about, choices);
  return chosen && { answers: withOptions(answers, chosen.options), accepted: seen };
}

/** Asks for one of the choices by its number. Returns null if the user stops. */
export async function choose<Choice extends { readonly text: string; readonly isSuggested?: boolean }>(
  about: string,
  choices: readonly Choice[],
): Promise<Choice | null> {
  warn(about, ...choices.map(({ text, isSuggested }, index) => `  ${index + 1}. ${text}${isSuggested ? ' (suggested)' : ''}`));
  for (;;) {
    const typed = await ask('Type the number of your answer, or press Enter to stop.');
    if (!typed) return null;
    const chosen = choices[Number(typed) - 1];
    if (chosen !== undefined) return chosen;
  }
}

/** Returns the name of a zone, `unknown`, or null if the user stops. */
export async function askForZone(question: string): Promise<string | null> {
  const own = Temporal.Now.timeZoneId();
  for (;;) {
    const typed = await ask(`${question} Press Enter for ${own}, type another zone such as Europe/Berlin or +01:00, or type unknown.`);
    if (typed === null) return null;
    if (typed.toLowerCase() === 'unknown') return 'unknown';
    try {
      return zoneArgument(typed || own, 'the answer').name;
    } catch (error) {
      if (!isAppError(error)) throw error;
      warn(error.text.what);
    }
  }
}

function unanswered(doubts: readonly OpenDoubt[]): AppError {
  const numbered = (texts: readonly string[]) => texts.map((text, index) => (texts.length > 1 ? `(${index + 1}) ${text}` : text)).join(' ');
  return new AppError('IMPORT_NEEDS_OWNER', {
    what: `Vouchsafe does not guess here. ${numbered(doubts.map(({ about }) => about))}`,
    consequence: 'Nothing was imported.',
    remedy: numbered(doubts.map(optionsFor)),
  });
}

function optionsFor({ topic, choices }: OpenDoubt): string {
  if (choices.length === 0) return isAboutZone(topic) ? 'Add --zone with the zone.' : 'To accept this loss, add --accept-assumed.';
  const named = choices.slice(0, CHOICES_NAMED).flatMap(({ text, isSuggested, options }) => {
    const flags = flagsOf(options) || (isSuggested ? '--accept-assumed' : '');
    return flags === '' ? [] : `${flags} (${text})`;
  });
  const suggested = choices.find(({ isSuggested, options }) => isSuggested && flagsOf(options) !== '');
  const shortcut = suggested === undefined || isAboutZone(topic) ? '' : ` --accept-assumed takes "${suggested.text}".`;
  return `Add ${named.join(' or ')}.${shortcut}`;
}
