export const violationKinds = {
  lost: 'effects that are missing',
  repeated: 'effects that happened twice',
  'late write': 'writes after the end of an attempt',
  'repeated call': 'handlers that an outage called again and again',
  revived: 'timers that went on after their end',
  cancelled: 'cancelled jobs with an effect or a dead letter',
  'group limit': 'calls over the limits of their group',
  'wrong time': 'timers with another event.time',
  disorder: 'effects out of order',
  early: 'calls before their time, over a limit or in a pause',
  'dead letter': "dead letters without the handler's own failures",
  hidden: 'work that waited while status() showed nothing',
  blocked: 'work that waited although an instance was healthy',
  crash: 'processes that ended by themselves, or did not stop',
} as const;

export interface Violation {
  readonly kind: keyof typeof violationKinds;
  readonly about: string;
  readonly problem: string;
  /** Milliseconds since 1970. */
  readonly at: number;
}
