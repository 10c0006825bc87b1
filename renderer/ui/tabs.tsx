/** A row of tabs with the content of the selected tab. */
import type { ReactNode } from 'react';
import { Tabs as AriaTabs, Tab, TabList, TabPanel } from 'react-aria-components';
import { classNames } from './class-names.ts';
import styles from './tabs.module.css';

export interface TabContent {
  readonly id: string;
  readonly label: string;
  readonly count?: number;
  readonly content: ReactNode;
  /** Makes the content fill the available space. Use this if the content has its own scrollbar, as a table does. */
  readonly fills?: boolean;
}
export interface TabsProps {
  readonly label: string;
  readonly selected: string;
  readonly onSelect: (id: string) => void;
  readonly tabs: readonly TabContent[];
}

export function Tabs({ label, selected, onSelect, tabs }: TabsProps) {
  return (
    <AriaTabs className={styles.tabs ?? ''} selectedKey={selected} onSelectionChange={(key) => onSelect(String(key))}>
      <TabList aria-label={label} className={styles.list ?? ''}>
        {tabs.map((tab) => (
          <Tab key={tab.id} id={tab.id} className={styles.tab ?? ''}>
            {tab.label}
            {tab.count !== undefined && <span className={styles.count}>{tab.count}</span>}
          </Tab>
        ))}
      </TabList>
      {tabs.map((tab) => (
        <TabPanel key={tab.id} id={tab.id} className={classNames(styles.panel, tab.fills === true && styles.fills)}>
          {tab.content}
        </TabPanel>
      ))}
    </AriaTabs>
  );
}
