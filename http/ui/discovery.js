// Explains the effects of MinHealthyPercent and PrioritizeByLocality.

import { count } from './format.js';
import { notice } from './parts.js';

// Instances have a `Locality` only if their service prefers the caller's zone.
export const zone_of = ({ Locality }) => Locality
  && ([Locality.Region, Locality.Zone].filter(Boolean).join('/') || 'unknown');

export const is_held = instance =>
  [instance, ...instance.sidecars || []].some(entry => entry.HeldByFloor);

export function floor_notice(instances) {
  const held = instances.filter(is_held).length;
  return held > 0 && notice('care', `The floor is holding ${count(held, 'failing instance')}`,
    'Fewer instances pass their checks than MinHealthyPercent requires, so the most recently '
    + 'healthy ones still get traffic. Automatic deregistration is paused.');
}
