/** The entry point of the main window. The app loads only after the browser has painted the splash screen in index.html. */
import './base.css';

requestAnimationFrame(() => setTimeout(() => void import('./start.tsx')));
