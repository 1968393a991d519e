/** Records a group's counters and measurements in the node's metrics. A metric name is a few words separated by dots. */
export interface Meter {
  count(name: string, by?: number): void;
  /** Records a duration in ms. */
  duration(name: string, ms: number): void;
  /** Records one observation of a quantity other than time, such as a batch size, in the histogram `name`. */
  size(name: string, size: number): void;
  /** @internal Returns the meter of one of the group's plug-ins, whose names are separate from all others. */
  ofPlugin?(plugin: string): Meter;
}
