// The orders of each customer, newest first. They are records beneath the customer's key, so a page of them is one
// request. The sort key begins with the time in UTC, which sorts as bytes do, and ends with the order's id.
// An index finds the orders of all customers in a city, by the day on which they are due.

// `gramme` is what `connect` of gramme-client returns. Call this when the service starts.
export const setUpOrders = (gramme) =>
  gramme.ensure("orders", {
    records: true,
    conflictPolicy: "last-write-wins",
    indexes: { due: ["/address/city", "/due"] },
  });

async function* valuesOf(listing) {
  for await (const { value } of listing) yield value;
}

// Yields the orders to a city that are due before a day such as "2026-02-01", the most urgent first.
export const dueIn = (gramme, city, before) => valuesOf(gramme.bucket("orders").query("due", city, { to: before }));

export const ordersOf = (gramme, customer) => {
  const orders = gramme.bucket("orders").records(customer);
  return {
    // `order` has an `id`, and `time` is a Date. An order that is placed twice replaces itself.
    place: (order, time) => orders.put(`${time.toISOString()}_${order.id}`, order),
    // Yields the orders from the Date `from` on and before the Date `to`, and asks for each page when it is needed.
    newestFirst: ({ from, to, pageSize = 20 } = {}) =>
      valuesOf(orders.list({ from: from?.toISOString(), to: to?.toISOString(), reverse: true, pageSize })),
    forgetBefore: (time) => orders.deleteAll({ to: time.toISOString() }),
  };
};
