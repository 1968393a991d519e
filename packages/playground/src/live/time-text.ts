export const timeText = (time: number): string => new Date(time).toLocaleTimeString('en-GB');
