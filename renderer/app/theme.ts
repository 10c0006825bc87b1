/** Applies the light or dark theme. With the setting `system`, the app uses the same theme as the operating system. */
import { useEffect } from 'react';

export function useTheme(setting: 'system' | 'light' | 'dark'): void {
  useEffect(() => {
    const system = matchMedia('(prefers-color-scheme: dark)');
    const apply = () => {
      document.documentElement.dataset.theme = setting === 'system' ? (system.matches ? 'dark' : 'light') : setting;
    };
    apply();
    system.addEventListener('change', apply);
    return () => system.removeEventListener('change', apply);
  }, [setting]);
}
