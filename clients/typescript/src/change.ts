/** A JSON Pointer, such as `/address/city`. */
export type Pointer = `/${string}`;

type Comparable = string | number | bigint | Date;

/** Tests of one field, all of which must pass. A `Date` is compared with a stored time by its instant. */
export interface Tests {
  equals?: unknown;
  notEquals?: unknown;
  lessThan?: Comparable;
  atMost?: Comparable;
  greaterThan?: Comparable;
  atLeast?: Comparable;
  exists?: boolean;
  contains?: unknown;
  lacks?: unknown;
}

export type Conditions = Record<Pointer, Tests>;

/** Operations on the fields of a JSON value, which are applied atomically. */
export interface Change {
  /** Needs a strong bucket. */
  if?: Conditions;
  set?: Record<Pointer, unknown>;
  remove?: readonly Pointer[];
  increment?: Record<Pointer, number | bigint>;
  /** Adds elements to sets. */
  add?: Record<Pointer, readonly unknown[]>;
  /** Appends elements to lists. */
  append?: Record<Pointer, readonly unknown[]>;
  discard?: Record<Pointer, readonly unknown[]>;
}

/** Returns the pointer to a field whose names may contain slashes, as names that come from users do. */
export function pointer(...names: [string, ...string[]]): Pointer {
  return `/${names.map((name) => name.replaceAll("~", "~0").replaceAll("/", "~1")).join("/")}`;
}

/** JSON would leave out a test whose operand is undefined, and the write would go ahead without it. */
export function checkConditions(conditions: Conditions = {}): void {
  for (const [field, tests] of Object.entries(conditions)) {
    if (tests === undefined || Object.values(tests).includes(undefined)) {
      throw new TypeError(`a test of ${field} is undefined. To test for a missing field, write { exists: false }`);
    }
  }
}
