using ClusterLog.Client;

namespace Orders;

/// <summary>The customer no longer wants an order. It shares the order's topic and key, so it comes after it.</summary>
[MessageType("order.cancelled")]
internal sealed record Cancellation(int Number, string Reason);
