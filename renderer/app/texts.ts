/** Loads the UI texts from `texts/<language>/<area>.json`. Keys are not nested. A missing translation falls back to English. */

import i18next, { type TFunction } from 'i18next';
import { createContext, useCallback, useContext } from 'react';
import { initReactI18next, useTranslation } from 'react-i18next';
import type { Language } from '../../core/platform/operations/shapes.ts';
import { inLanguage, type LocalizedText } from '../../electron/language.ts';
import { isolated } from '../model/isolated.ts';

const files = import.meta.glob<Record<string, string>>('../texts/*/*.json', { eager: true, import: 'default' });
const resources: Record<string, Record<string, Record<string, string>>> = {};
for (const [path, texts] of Object.entries(files)) {
  const [, language, area] = /\/(\w+)\/([\w-]+)\.json$/.exec(path) ?? [];
  if (language === undefined || area === undefined) continue;
  resources[language] ??= {};
  resources[language][area] = texts;
}

await i18next.use(initReactI18next).init({
  resources,
  lng: 'en',
  fallbackLng: 'en',
  defaultNS: 'app',
  keySeparator: false,
  // Texts never become HTML, so values need no HTML escaping.
  // `isolated` wraps right-to-left values in Unicode isolation marks. Without the marks, the browser would reorder the words around such a
  // value.
  interpolation: { escapeValue: true, escape: isolated },
});

// `{{price, coins}}` gives "1 coin" or "2.5 coins". The formatter changes only the noun, so the rest of the sentence must be correct for
// both singular and plural.
i18next.services.formatter?.add(
  'coins',
  (amount: string, language = 'en') => `${amount} ${resources[language]?.ui?.[amount === '1' ? 'coin' : 'coins']}`,
);

export async function changeLanguage(language: Language): Promise<void> {
  document.documentElement.lang = language;
  if (i18next.language !== language) await i18next.changeLanguage(language);
}

/** Whether the current network has several authorities. If so, `useTexts` prefers the text `<key>_several` to the text `<key>`. */
export const SeveralAuthorities = createContext(false);

/** False for a member who has only shared or received for free. `useTexts` then prefers the text `<key>_free` to the text `<key>`. */
export const UsesCoins = createContext(true);
export const useUsesCoins = () => useContext(UsesCoins);

/** Returns the translation function for one area. An area is one file of UI texts. */
export function useTexts(area: string): TFunction {
  const { t } = useTranslation(area);
  const isSeveral = useContext(SeveralAuthorities);
  const usesCoins = useUsesCoins();
  const translate = useCallback(
    (key: string, values?: object) => t(usesCoins ? key : [`${key}_free`, key], { ...values, ...(isSeveral && { context: 'several' }) }),
    [t, isSeveral, usesCoins],
  );
  return (usesCoins && !isSeveral ? t : translate) as TFunction;
}

export function useLanguage(): Language {
  const { i18n } = useTranslation();
  return i18n.language === 'de' ? 'de' : 'en';
}

/** Returns a function that translates a message into the current language. Such messages come from core/ or the main process. */
export function useLocalizedText(): (message: LocalizedText) => string {
  const language = useLanguage();
  return (message) => inLanguage(message, language);
}

/** Returns whether an area has a text for `key`, with or without plural forms. */
export function hasText(area: string, key: string): boolean {
  return i18next.exists(key, { ns: area }) || i18next.exists(key, { ns: area, count: 1 });
}
