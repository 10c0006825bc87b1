/** Selects one of the owner's dataset screens by route: the list with its detail pane, the sale, the import, or the watched folder. */
import { useState } from 'react';
import { useLocation, useRoute } from 'wouter';
import { useArrivingFiles } from '../../app/open-import.ts';
import { SellPage } from '../listings/sell-page.tsx';
import { DatasetList } from './dataset-list.tsx';
import { ImportScreen } from './import-screen.tsx';
import { type Batch, batchOf } from './inspected-file.tsx';
import { WatchedFolder } from './watched-folder.tsx';

/** Routes: `/datasets`, `/datasets/:id[/sell|/sale|/share]`, `/datasets/watched`, `/datasets/import[/share|/for/:requirement]`. */
export default function Datasets() {
  const [, navigate] = useLocation();
  const [importing] = useRoute('/datasets/import/*?');
  const [watching] = useRoute('/datasets/watched');
  const [, prepared] = useRoute('/datasets/import/for/:requestId');
  const [, chosen] = useRoute('/datasets/:datasetId/:page?');
  const [batch, setBatch] = useState<Batch | null>(null);
  useArrivingFiles((files) => setBatch(batchOf(files)));

  if (importing) {
    return (
      <ImportScreen
        // The route may name a buyer's request. Reset the screen's state when the route changes to another request.
        key={prepared?.requestId ?? ''}
        batch={batch}
        onBatch={setBatch}
        requestId={prepared?.requestId ?? null}
      />
    );
  }
  if (watching) {
    return (
      <WatchedFolder
        onFile={(file) => {
          // With `hasBegun`, the import screen applies the file's preset at once.
          setBatch({ files: [file], isTogether: false, hasBegun: true });
          navigate('/datasets/import');
        }}
      />
    );
  }
  if (chosen?.page === 'sell') return <SellPage key={chosen.datasetId} datasetId={chosen.datasetId} />;
  return <DatasetList selected={chosen?.datasetId ?? null} />;
}
