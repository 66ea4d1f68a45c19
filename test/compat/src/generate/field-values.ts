/** Values for a field of the kind tables: plausible ones, and those at or beyond a boundary. */
import type { FieldTable, ValueTable, ValueType } from "@quorate/schema";
import { SCHEMA } from "../script.ts";
import type { Dice } from "./dice.ts";

/** What decides a field's values. */
export type Slot = Pick<FieldTable, "name" | "value" | "enum">;

const repeated = (length: number) => "a".repeat(length);

/** By the field's name; the first match counts. */
const PLAUSIBLE_STRINGS: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^operator$/, ["In", "NotIn", "Exists", "DoesNotExist", "Equal", "Gt"]],
  [/^status$/, ["True", "False", "Unknown"]],
  [/^type$/, ["Ready", "Failed", "Complete", "Approved", "a.example.com/b", "string", "object"]],
  [/^reason$/, ["Because"]],
  [/^kind$/, ["Pod", "User", "Group", "Node", "PersistentVolumeClaim"]],
  [/^apiVersion/, ["v1", "apps/v1"]],
  [/^(api)?groups?$/i, ["apps", "example.com", ""]],
  [/uid$/i, ["00000000-0000-4000-8000-000000000002"]],
  [/cidrs?$|^except$|^ips$|Ranges$/i, ["10.2.0.0/16", "fd01::/64", "10.2.3.4/16"]],
  [
    /IPs?$|^ip$|^address(es)?$|nameservers/,
    ["10.2.3.4", "fd01::1", "010.2.3.4", "127.0.0.1", "::ffff:10.2.3.4"],
  ],
  [/^fieldPath$/, ["metadata.name", "metadata.labels['a']", "spec.nodeName", "status.podIP"]],
  [/path$/i, ["/a", "a/b", ".spec.a"]],
  [/expression$|^rule$/i, ["true", "'a'", "object.a == 1", "1 +"]],
  [/^url$/, ["https://a.example.com/b", "http://a.example.com", "https://u@a.example.com/?q#f"]],
  [/signerName|finalizers|controller|conditionType|managedBy/i, ["a.example.com/b", "kubernetes.io/b"]],
  [/^resource(Name)?$/, ["cpu", "memory", "limits.cpu"]],
  [/restartPolicy/, ["Always", "Never", "OnFailure"]],
  [/^action$/, ["Restart", "Ignore", "RestartAllContainers"]],
  [/version$/i, ["1.2.3", "v1"]],
  [/./, ["a", "b", "c", "v", "r", "a.example.com"]],
];
const ODD_STRINGS = [
  ...["", " ", "A", "a b", " a", "-a", "a-", "a_b", "a.b", "a/b", "a/b/c", "/", ".", "..", "../a", "/a/../b"],
  ...["*", "*.a.b", "0", "-1", "1a", "%", "a:b", "a=b", "a,b", "é", "a\nb", '"<&>', "None", "10.2.3.4"],
  ...[repeated(63), repeated(64), repeated(253), repeated(254), repeated(1025)],
];
const RESOURCE_NAMES = [
  "cpu",
  "memory",
  "storage",
  "pods",
  "hugepages-2Mi",
  "a.example.com/gpu",
  "requests.cpu",
];
const MAP_KEYS = ["a", "b", "a.example.com/b", "kubernetes.io/hostname"];
const INT32_EDGES = [0, -1, 100, 101, 511, 512, 65535, 65536, 2 ** 31 - 1, -(2 ** 31)];

type Scalar = Exclude<ValueType, "string" | "struct" | "list" | "map">;

const UNION = [[{ type: "string" }], [{}]];
/** Plausible values, then odd ones that are still of the type. */
const SCALARS: Readonly<Record<Scalar, readonly (readonly unknown[])[]>> = {
  bool: [[true, false], [false]],
  int32: [[1, 2, 5, 80, 3600], INT32_EDGES],
  int64: [
    [1, 2, 5, 3600],
    [...INT32_EDGES, 2 ** 31, 2 ** 32, 2n ** 63n - 1n, 2n ** 53n + 1n],
  ],
  double: [
    [1, 2.5],
    [0, -1, 1e30],
  ],
  bytes: [["YQ=="], ["", "/w=="]],
  time: [
    ["2020-01-02T03:04:05Z", "2021-01-02T03:04:05+02:00"],
    ["1970-01-01T00:00:01Z", "2020-01-02T03:04:05.5Z"],
  ],
  microTime: [["2020-01-02T03:04:05.000006Z"], ["2021-01-02T03:04:05.000000+02:00"]],
  duration: [
    ["1h", "90s"],
    ["0s", "-1s"],
  ],
  quantity: [
    ["1", "2", "100m", "1Gi", "2Mi"],
    ["0", "-1", "0.5", "1e3", "1024Mi", "0.0001", "1.5Gi", "9E", "1n"],
  ],
  intOrString: [
    [1, 80, "http", "25%"],
    [0, -1, 65536, "", "0%", "101%", "80", "A", "a--b"],
  ],
  raw: [[{ a: 1 }], [{}, { kind: "A", apiVersion: "v1" }, [1], "a"]],
  schemaOrBool: [[true, { type: "string" }], [false]],
  schemaOrArray: UNION,
  schemaOrStrings: UNION,
};

/** Values that do not decode, or only leniently, for most types. */
export const WRONG_TYPES: readonly unknown[] = [null, 1, 1.5, 2 ** 31, true, "a", "1", [], [null], ["a"], {}];

/** Makes the values of one sequence of choices. */
export class FieldValues {
  readonly #dice: Dice;

  constructor(dice: Dice) {
    this.#dice = dice;
  }

  /** A value of the slot's type; each scalar in it is odd with the probability `oddness`. */
  make(slot: Slot, oddness: number, depth = 0): unknown {
    const dice = this.#dice;
    const { type, elem } = slot.value;
    const isOdd = dice.chance(oddness);
    if (type === "struct") return this.#struct(slot.value, oddness / 2, depth);
    if (type === "string") {
      const plausible = slot.enum ?? PLAUSIBLE_STRINGS.find(([name]) => name.test(slot.name))![1];
      return dice.pick(isOdd ? ODD_STRINGS : plausible);
    }
    if (type !== "list" && type !== "map") return dice.pick(SCALARS[type][Number(isOdd)]!);
    const items = Array.from({ length: dice.pick(isOdd ? [0, 1, 2] : [1, 1, 1, 2]) }, () =>
      this.make({ ...slot, value: elem! }, oddness, depth),
    );
    return type === "list"
      ? items
      : Object.fromEntries(items.map((item) => [this.#key(elem!, oddness), item]));
  }

  #key({ type }: ValueTable, oddness: number): string {
    if (this.#dice.chance(oddness / 2)) return this.#dice.pick(ODD_STRINGS);
    return this.#dice.pick(type === "quantity" ? RESOURCE_NAMES : MAP_KEYS);
  }

  #struct({ ref }: ValueTable, oddness: number, depth: number): unknown {
    const fields = SCHEMA.resolve(ref!).fields.filter(({ name }) => name !== "managedFields");
    const share = depth > 3 ? 0 : Math.min(0.6, 2 / fields.length);
    const isSet = ({ required, omitEmpty }: FieldTable) =>
      this.#dice.chance(depth < 7 && (required || !omitEmpty) ? 1 - oddness / 2 : share);
    return Object.fromEntries(
      fields.filter(isSet).map((one) => [one.name, this.make(one, oddness, depth + 1)]),
    );
  }
}
