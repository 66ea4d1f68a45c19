/** The parts of a member's state that go together. */
import type { OrderedStore, Store } from "@quorate/mvcc";
import type { MemberBook } from "../members/member-book.ts";

/** What is applied to; replaced as a whole by a snapshot. */
export interface AppliedState {
  readonly store: Store;
  readonly membership: MemberBook;
  readonly disk: OrderedStore;
}
