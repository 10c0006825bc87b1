/** The app's entry point for `npm run check:secrets`. Starts the main process with all IPC messages recorded. */
import './message-recorder.ts';

/** The bundle of the main process is imported through a computed URL, because it is a build output without type declarations. */
const main = new URL('../../build/main/main.js', import.meta.url).href;
void import(main);
