/** The entry point of the main window. It lets the browser paint the splash screen in index.html before it loads the app. */
import './base.css';

requestAnimationFrame(() => setTimeout(() => void import('./start.tsx')));
