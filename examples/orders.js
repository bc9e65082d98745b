// The orders of each customer, newest first. They are records beneath the customer's key, so a page of them is one
// request. The sort key begins with the time in UTC, which sorts as bytes do, and ends with the order's id.
// An index finds the orders of all customers in a city, by the day on which they are due.

import { ensure } from "./gramme.js";

// `gramme` is what `connect` in gramme.js returns. Call this once, when you set up the service. An order that is placed
// twice replaces itself.
export const setUpOrders = (gramme) =>
  ensure(gramme, "orders", {
    records: true,
    conflictPolicy: "last-write-wins",
    indexes: { due: ["/address/city", "/due"] },
  });

// A page may be short or empty. Only a missing link means the end.
async function* orders(gramme, path, query) {
  for (let next = `${path}?${new URLSearchParams({ ...query, values: "json" })}`; next; ) {
    const page = (await gramme("GET", next)).json;
    for (const record of page.keys) yield record.json;
    next = page.next;
  }
}

// Yields the orders to a city that are due before a day such as "2026-02-01", the most urgent first.
export const dueIn = (gramme, city, before) =>
  orders(gramme, "/v1/kv/orders", { index: "due", equals: city, to: before });

export const ordersOf = (gramme, customer) => {
  const path = `/v1/kv/orders/${encodeURIComponent(customer)}/`;
  return {
    // `order` has an `id`, and `time` is a Date.
    place: (order, time) => gramme("PUT", path + encodeURIComponent(`${time.toISOString()}_${order.id}`), order),
    // Yields the orders from the Date `from` on and before the Date `to`, and asks for each page when it is needed.
    newestFirst: ({ from, to, pageSize = 20 } = {}) =>
      orders(gramme, path, {
        reverse: true,
        limit: pageSize,
        ...(from && { from: from.toISOString() }),
        ...(to && { to: to.toISOString() }),
      }),
    // The cluster deletes them in the background. Returns the path that shows the progress.
    forgetBefore: async (time) => (await gramme("DELETE", `${path}?to=${time.toISOString()}`)).json.link,
  };
};
