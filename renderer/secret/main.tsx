/**
 * The entry point of the secret window. This window shows a single prompt for a recovery phrase or a passphrase.
 * After that prompt, the window's process exits.
 */
import '../app/base.css';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { chosenLanguage } from '../../electron/language.ts';
import { changeLanguage } from '../app/texts.ts';
import { watchRepeatedInput } from '../ui/repeated-input.ts';
import { loadPrompt } from './bridge.ts';
import { Question } from './question.tsx';

const root = document.getElementById('root');
if (root === null) throw new Error('The page has no #root element.');
const page = createRoot(root);
watchRepeatedInput();

const dark = matchMedia('(prefers-color-scheme: dark)');
const applyTheme = () => {
  document.documentElement.dataset.theme = dark.matches ? 'dark' : 'light';
};
applyTheme();
dark.addEventListener('change', applyTheme);
const { purpose, language } = await loadPrompt();
await changeLanguage(chosenLanguage(language, navigator.languages));
page.render(
  <StrictMode>
    <Question purpose={purpose} />
  </StrictMode>,
);
