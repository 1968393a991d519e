/** Records a group's counters and measurements in the node's metrics. A metric name is a few words separated by dots. */
export interface Meter {
  count(name: string, by?: number): void;
  /** Records a duration in ms. */
  duration(name: string, ms: number): void;
  /** Records a quantity or a size. */
  size(name: string, size: number): void;
}
