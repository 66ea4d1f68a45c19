/**
 * Scenarios for every list and map of the built-in kinds. Rules, admission and columns differ by field, so
 * each field gets the verbs that run those. Patches, apply and protobuf go by how a field is merged, and
 * are sent for the first field of each sort.
 */
import { type JsonObject, type JsonValue, stringIn } from "@quorate/object";
import { encodeProtobuf, type FieldTable } from "@quorate/schema";
import { collectionPath, type KindPart, kindParts, sampleObject, withPart } from "./kind-parts.ts";
import { SCHEMA, sampleKey, sampleValue, spoiled } from "./sample-value.ts";
import { type Call, dryRun, type Plan, patch, post, type Scenario, times } from "./scenario.ts";

const TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1";
const PROTOBUF = "application/vnd.kubernetes.protobuf";
const OPERATIONS_MAX = 10_000;

/** The objects and calls for one part at one size. */
class PartCalls {
  readonly #part: KindPart;
  readonly #field: FieldTable;
  readonly #items: number;
  readonly #base: JsonObject;
  readonly #collection: string;
  readonly #objectPath: string;
  /** Of the subresource that writes the part; the object's own where there is none. */
  readonly #writePath: string;

  constructor(part: KindPart, items: number, name: string) {
    this.#part = part;
    this.#field = part.path.at(-1)!;
    this.#items = items;
    this.#base = sampleObject(part.resource, name);
    this.#collection = collectionPath(part.resource);
    this.#objectPath = `${this.#collection}/${stringIn(this.#base.metadata, "name")}`;
    this.#writePath = this.#objectPath + subresourceOf(part);
  }

  /** Sends the part in a new object, or to the subresource of a stored one. */
  write(value: JsonValue): Plan {
    if (this.#writePath === this.#objectPath)
      return { call: dryRun(post(this.#collection, this.#object(value))) };
    return this.#onStored(patch("merge", this.#writePath, this.#only(value)));
  }

  valid(): JsonValue {
    return this.#collect((index) => this.#item(index));
  }

  invalid(): JsonValue {
    return this.#collect((index) => spoiled(this.#item(index))!, " /%!");
  }

  repeated(): JsonValue {
    const item = this.#item(0);
    return this.#collect(() => item);
  }

  empty(): JsonValue {
    return this.#collect(() => ({}));
  }

  /** All stored items in another order, which no comparison of the whole settles. */
  mergePatch(): Plan {
    return this.#onStored(patch("merge", this.#writePath, this.#only(this.#reversed())));
  }

  update(): Plan {
    return this.#onStored({ method: "PUT", path: this.#writePath, body: this.#object(this.#reversed()) });
  }

  label(): Plan {
    return this.#onStored(patch("merge", this.#objectPath, { metadata: { labels: { added: "a" } } }));
  }

  strategicPatch(value: JsonValue = this.#reversed()): Plan {
    return this.#onStored(patch("strategic", this.#writePath, this.#only(value)));
  }

  strategicOrder(): Plan {
    const { name, patchMergeKey: key } = this.#field;
    const order = (this.#reversed() as JsonObject[]).map((item) => (key ? { [key]: item[key] } : item));
    return this.#directive(`$setElementOrder/${name}`, order);
  }

  strategicDelete(): Plan {
    const { name, patchMergeKey: key } = this.#field;
    const items = this.valid() as JsonObject[];
    if (!key) return this.#directive(`$deleteFromPrimitiveList/${name}`, items);
    return this.strategicPatch(items.map((item) => ({ [key]: item[key], $patch: "delete" })));
  }

  jsonPatch(): Plan {
    const step = ({ name, value }: FieldTable) =>
      `/${name}${value.elem ? (value.type === "list" ? "/0" : "/k0") : ""}`;
    const pointer = `${this.#part.path.slice(0, -1).map(step).join("")}/${this.#field.name}`;
    const operations = times(Math.min(this.#items, OPERATIONS_MAX), (index) => {
      const key = this.#isList ? "0" : sampleKey(this.#field.value, index).replace("/", "~1");
      return { op: "remove", path: `${pointer}/${key}` };
    });
    return this.#onStored(patch("json", this.#writePath, operations));
  }

  apply(value: JsonValue, force: boolean): Plan {
    return this.#onStored(
      patch("apply", `${this.#writePath}?fieldManager=other&force=${force}`, this.#object(value)),
    );
  }

  protobuf(): Plan {
    const body = encodeProtobuf(SCHEMA, this.#part.resource, this.#object(this.valid()));
    const headers = { "content-type": PROTOBUF, accept: PROTOBUF };
    return this.#onStored({ method: "PUT", path: this.#writePath, body, headers });
  }

  table(): Plan {
    return {
      setUp: this.#setUp(),
      call: { method: "GET", path: this.#objectPath, headers: { accept: TABLE } },
    };
  }

  delete(): Plan {
    return this.#onStored({ method: "DELETE", path: this.#objectPath });
  }

  get #isList(): boolean {
    return this.#field.value.type === "list";
  }

  #item(index: number): JsonValue {
    return sampleValue(this.#field, index, this.#field.value.elem);
  }

  #collect(item: (index: number) => JsonValue, keySuffix = ""): JsonValue {
    if (this.#isList) return times(this.#items, item);
    return Object.fromEntries(
      times(this.#items, (i) => [sampleKey(this.#field.value, i) + keySuffix, item(i)]),
    );
  }

  #reversed(): JsonValue {
    return this.#collect((index) => this.#item(this.#items - 1 - index));
  }

  #object(value: JsonValue, path = this.#part.path): JsonObject {
    return withPart(this.#base, path, value);
  }

  /** The top-level field that holds the part. */
  #only(value: JsonValue, path = this.#part.path): JsonObject {
    const { name } = path[0]!;
    return { [name]: this.#object(value, path)[name] };
  }

  #directive(name: string, value: JsonValue): Plan {
    const path = [...this.#part.path.slice(0, -1), { ...this.#field, name }];
    const body = path.length === 1 ? { [name]: value } : this.#only(value, path);
    return this.#onStored(patch("strategic", this.#writePath, body));
  }

  /** Where the part is refused at this size, the object is stored without it. */
  #setUp(): Call[] {
    const whole = this.#object(this.valid());
    const fill = patch("merge", this.#writePath, this.#only(this.valid()));
    if (this.#writePath !== this.#objectPath) return [post(this.#collection, this.#base), fill];
    return [post(this.#collection, whole), { ...post(this.#collection, this.#base), isFallback: true }];
  }

  #onStored(call: Call): Plan {
    return { setUp: this.#setUp(), call: dryRun(call) };
  }
}

function subresourceOf({ resource, path }: KindPart): string {
  if (path[0]!.name === "status" && resource.hasStatus) return "/status";
  return resource.kind === "Pod" && path[1]?.name === "ephemeralContainers" ? "/ephemeralcontainers" : "";
}

type Verbs = Record<string, (calls: PartCalls) => Plan>;

function verbsOf({ resource, path }: KindPart, isFirstOfSort: boolean): Verbs {
  const { value, patchStrategy } = path.at(-1)!;
  const isList = value.type === "list";
  const isStored = resource.verbs.includes("patch");
  const verbs: Verbs = { "write valid": (calls) => calls.write(calls.valid()) };
  verbs["write invalid"] = (calls) => calls.write(calls.invalid());
  if (isList) verbs["write repeated"] = (calls) => calls.write(calls.repeated());
  if (isStored) verbs["merge-patch valid"] = (calls) => calls.mergePatch();
  if (isStored && path.length <= 2) verbs.table = (calls) => calls.table();
  if (!isFirstOfSort) return verbs;
  if (value.elem!.type === "struct") verbs["write empty"] = (calls) => calls.write(calls.empty());
  verbs.update = (calls) => calls.update();
  verbs["update protobuf"] = (calls) => calls.protobuf();
  verbs["add a label"] = (calls) => calls.label();
  verbs["json-patch"] = (calls) => calls.jsonPatch();
  verbs["strategic-patch valid"] = (calls) => calls.strategicPatch();
  verbs["strategic-patch invalid"] = (calls) => calls.strategicPatch(calls.invalid());
  if (isList && patchStrategy?.includes("merge")) {
    verbs["strategic-patch repeated"] = (calls) => calls.strategicPatch(calls.repeated());
    verbs["strategic-patch order"] = (calls) => calls.strategicOrder();
    verbs["strategic-patch delete"] = (calls) => calls.strategicDelete();
  }
  verbs["apply valid"] = (calls) => calls.apply(calls.valid(), true);
  verbs["apply invalid"] = (calls) => calls.apply(calls.invalid(), false);
  verbs.delete = (calls) => calls.delete();
  return verbs;
}

/** Named `<resource> <path> <verb> <variant>`. */
export function* kindScenarios(): Iterable<Scenario> {
  const sorts = new Set<string>();
  for (const part of kindParts()) {
    const { value, listType, listMapKeys = [], patchStrategy, mapType } = part.path.at(-1)!;
    const sort = [
      value.type,
      value.elem!.type,
      listType,
      listMapKeys.length,
      patchStrategy,
      mapType,
      subresourceOf(part),
    ];
    const isFirstOfSort = part.resource.verbs.includes("patch") && !sorts.has(sort.join());
    if (isFirstOfSort) sorts.add(sort.join());
    const group = `${part.resource.resource} ${part.path.map(({ name }) => name).join(".")}`;
    for (const [verb, planOf] of Object.entries(verbsOf(part, isFirstOfSort))) {
      yield {
        name: `${group} ${verb}`,
        group,
        plan: (items, name) => planOf(new PartCalls(part, items, name)),
      };
    }
  }
}
