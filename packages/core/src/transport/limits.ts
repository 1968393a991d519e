/** The limits that every transport has, in bytes: the max frame size, and the max size of the queue for one slow peer. */
type CommonLimits = 'maxFrameBytes' | 'queueBytes';

/** The min value, max value and unit of each option. The unit appears in error messages. */
export type LimitBounds<Name extends string> = Readonly<Record<Name | CommonLimits, readonly [least: number, most: number, unit: string]>>;

/**
 * Validates a transport's size options and fills in the defaults. A peer's send queue must hold at least the largest frame. An invalid
 * option is reported by calling `refuse`, which must throw its argument as a `ConfigurationError` that names the transport.
 */
export const checkLimits = <Name extends string>(
  options: Readonly<Partial<Record<Name | CommonLimits, number>>>,
  defaults: Readonly<Record<Name | CommonLimits, number>>,
  bounds: LimitBounds<Name>,
  refuse: (message: string) => never,
): Record<Name | CommonLimits, number> => {
  const limits: Record<Name | CommonLimits, number> = { ...defaults };
  for (const name of Object.keys(bounds) as Name[]) {
    const [min, max, unit] = bounds[name];
    const value = options[name] ?? defaults[name];
    if (!Number.isInteger(value) || value < min || value > max)
      refuse(`${name} is ${JSON.stringify(value)}; allowed: a whole number from ${min} to ${max} ${unit}`);
    limits[name] = value;
  }
  if (limits.queueBytes < limits.maxFrameBytes)
    refuse(`queueBytes is ${limits.queueBytes}; allowed: at least maxFrameBytes, ${limits.maxFrameBytes}`);
  return limits;
};
