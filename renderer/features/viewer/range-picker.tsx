/**
 * The controls with which the user chooses the time range of the chart viewer: buttons to pan and zoom, a menu of named ranges such as
 * "yesterday", and a dialog for typing exact times.
 */
import { CalendarRange, ChevronLeft, ChevronRight, ZoomIn, ZoomOut } from 'lucide-react';
import { useState } from 'react';
import { useLanguage, useTexts } from '../../app/texts.ts';
import { Button, IconButton, Menu, type MenuEntry, Row } from '../../ui/index.ts';
import { DecisionDialog } from '../catalogue/decision-dialog.tsx';
import { Fields } from '../listings/fields.tsx';
import { rangeOf, StretchFields } from '../listings/stretch-fields.tsx';
import { localZone } from '../listings/typed.ts';
import { typedTime, zoneOfDataset } from '../parts/part-draft.ts';
import { covers, moved, namedRanges, overlaps, type RangeChoice, type RangeName, zoomed } from './ranges.ts';
import type { View } from './use-view.ts';

export function RangePicker({ view }: { readonly view: View }) {
  const t = useTexts('viewer');
  const [isTyping, setTyping] = useState(false);
  const { choice, range, extent, outline, isLocalTime, change } = view;
  const show = (chosen: RangeChoice) => () => change({ choice: chosen });
  const labelOf = (name: RangeName) => t(name === 'newest' && view.recent !== null ? 'range.periods' : `range.${name}`);
  const label = typeof choice === 'string' ? labelOf(choice) : t('range.custom');
  const items: MenuEntry[] = (Object.keys(namedRanges) as RangeName[]).map((name) => ({
    id: name,
    label: labelOf(name),
    isDisabled: !overlaps(namedRanges[name](view), extent),
    onAction: show(name),
  }));
  items.push({ label: t('range.type'), onAction: () => setTyping(true) });
  const otherZone = isLocalTime ? zoneOfDataset(outline).place : localZone();
  if (!view.isZoneUnknown && otherZone !== view.zone.place)
    items.push({ id: 'zone', label: t('range.zone', { zone: otherZone }), onAction: () => change({ isLocalTime: !isLocalTime }) });
  return (
    <Row wrap gap={1}>
      <IconButton
        label={t('earlier')}
        icon={<ChevronLeft />}
        isDisabled={range.from <= extent.from}
        onPress={show(moved(range, extent, -1))}
      />
      <IconButton label={t('later')} icon={<ChevronRight />} isDisabled={range.to >= extent.to} onPress={show(moved(range, extent, 1))} />
      <IconButton label={t('zoom.out')} icon={<ZoomOut />} isDisabled={covers(range, extent)} onPress={show(zoomed(range, extent, 2))} />
      <IconButton label={t('zoom.in')} icon={<ZoomIn />} onPress={show(zoomed(range, extent, 0.5))} />
      {/* Its label changes in length, which must not move the buttons under the pointer. */}
      {outline.axis === 'time' ? (
        <Menu
          label={t('range')}
          items={items}
          trigger={
            <Button icon={<CalendarRange />} label={`${t('range')}: ${label}`}>
              {label}
            </Button>
          }
        />
      ) : (
        <Button onPress={show('all')}>{t('range.all')}</Button>
      )}
      {isTyping && <RangeDialog view={view} onClose={() => setTyping(false)} />}
    </Row>
  );
}

function RangeDialog({ view: { range, zone, isZoneUnknown, change }, onClose }: { readonly view: View; readonly onClose: () => void }) {
  const t = useTexts('viewer');
  const language = useLanguage();
  const [stretch, setStretch] = useState({ from: typedTime(range.from, zone, language), to: typedTime(range.to, zone, language) });
  const typed = rangeOf(stretch, zone);
  const show = typed && (() => change({ choice: { from: typed.fromMs, to: typed.toMs } }));
  return (
    <DecisionDialog title={t('range')} confirmLabel={t('show')} onConfirm={show} onClose={onClose}>
      <Fields>
        <StretchFields
          stretch={stretch}
          zone={zone}
          isZoneUnknown={isZoneUnknown}
          onChange={(changed) => setStretch({ ...stretch, ...changed })}
        />
      </Fields>
    </DecisionDialog>
  );
}
