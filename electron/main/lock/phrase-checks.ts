/**
 * Checks the recovery phrases and passphrases that the user types, and asks again if needed.
 * Each check returns an error message, or null if the input is valid.
 * No message quotes the input. The cryptographic modules are loaded on first use.
 */
import { cancelled, isAppError } from '../../../core/base/app-error.ts';
import { type LocalizedText, listed, say } from '../../../core/base/sentence.ts';
import { splitPhraseWords } from '../../../core/base/typed-text.ts';
import type { SecretPurpose } from '../../ipc-contract.ts';
import type { Acceptance, SecretWindow } from '../windows/secret-window.ts';

export async function passphraseProblem(text: string): Promise<LocalizedText | null> {
  const { requireAcceptablePassphrase } = await import('../../../core/crypto/sealed-document.ts');
  return problemOf(() => requireAcceptablePassphrase(text));
}

/** Checks a recovery phrase of 24 words. */
export async function phraseProblem(text: string): Promise<LocalizedText | null> {
  const { parsePhrase } = await import('../../../core/crypto/key-derivation.ts');
  return problemOf(() => parsePhrase(text));
}

/**
 * The user confirms a new recovery phrase by typing some of its words.
 * This function checks that `text` consists of the phrase's words at `positions`, in that order.
 */
export function confirmationProblem(phrase: string, positions: readonly number[], text: string): LocalizedText | null {
  const words = phrase.split(' ');
  const given = splitPhraseWords(text);
  const wrong = positions.findIndex((position, index) => given[index] !== words[position]);
  if (given.length === positions.length && wrong === -1) return null;
  const position = positions[wrong === -1 ? 0 : wrong] as number;
  return say`Word ${position + 1} is wrong. Look at what you wrote down, and try again.`;
}

/** Checks that `text` equals the whole recovery phrase. The user types `text` from their written copy of the phrase. */
export function rehearsalProblem(phrase: string, text: string): LocalizedText | null {
  const words = phrase.split(' ');
  const given = splitPhraseWords(text);
  if (given.length !== words.length) return say`The recovery phrase has ${words.length} words, but you entered ${given.length}.`;
  const wrong = words.findIndex((word, position) => given[position] !== word);
  return wrong === -1 ? null : say`Word ${wrong + 1} is wrong. If you wrote it down wrongly, correct your copy.`;
}

/** Asks in the secret window until `check` finds no problem. Returns the accepted text, or null if the user cancels. */
export async function askUntilValid(ask: SecretWindow['ask'], purpose: SecretPurpose, check: Acceptance): Promise<string | null> {
  let accepted: string | null = null;
  const isGiven = await ask(purpose, async (text) => {
    const problem = await check(text);
    if (problem === null) accepted = text;
    return problem;
  });
  return isGiven ? accepted : null;
}

/**
 * Prompts for a secret, and passes each input to `open`. `open` returns the key, or a message that lets the user correct the input.
 * If `open` throws, the prompt closes.
 */
export async function askForKey(
  ask: SecretWindow['ask'],
  purpose: SecretPurpose,
  open: (text: string) => Promise<Uint8Array | LocalizedText>,
) {
  let key: Uint8Array | undefined;
  let failure: unknown;
  const given = await ask(purpose, async (text) => {
    try {
      const found = await open(text);
      if (!(found instanceof Uint8Array)) return found;
      key = found;
    } catch (error) {
      failure = error;
    }
    return null;
  });
  if (given && key !== undefined) return key;
  key?.fill(0);
  throw failure ?? cancelled();
}

function problemOf(check: () => unknown): LocalizedText | null {
  try {
    check();
    return null;
  } catch (error) {
    if (!isAppError(error)) throw error;
    return listed([error.sentences.what, error.sentences.remedy], ' ');
  }
}
