/** The splash screen, shown until the app state has loaded. index.html has a copy that is visible before any script runs. */
import { Mark } from './mark.tsx';

export function Starting() {
  return (
    <div className="starting">
      <Mark />
      <p>Vouchsafe</p>
    </div>
  );
}
