/** The splash screen, shown until the app state has loaded. index.html has a copy of this screen, which shows before any script runs. */
import { Mark } from './mark.tsx';

export function Starting() {
  return (
    <div className="starting" aria-busy="true">
      <Mark />
      <p>Vouchsafe</p>
    </div>
  );
}
