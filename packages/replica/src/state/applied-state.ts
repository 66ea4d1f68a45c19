/** The parts of a member's state that go together. */
import type { OrderedStore, Store } from "@quorate/mvcc";
import type { MemberBook } from "../members/member-book.ts";

/** The state that entries are applied to; a snapshot replaces it as a whole. */
export interface AppliedState {
  readonly store: Store;
  readonly membership: MemberBook;
  readonly disk: OrderedStore;
}
