/** Applies the light or dark theme. With the setting `system`, the app uses the same theme as the operating system. */
import { useEffect } from 'react';

export function useTheme(wish: 'system' | 'light' | 'dark'): void {
  useEffect(() => {
    const system = matchMedia('(prefers-color-scheme: dark)');
    const apply = () => {
      document.documentElement.dataset.theme = wish === 'system' ? (system.matches ? 'dark' : 'light') : wish;
    };
    apply();
    system.addEventListener('change', apply);
    return () => system.removeEventListener('change', apply);
  }, [wish]);
}
