using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Returns subscriptions, with their progress in the partitions that the broker leads.</summary>
/// <param name="Names">Empty: all. Unknown names are skipped.</param>
[WireRequest<DescribeSubscriptionsResponse>(30)]
internal sealed partial record DescribeSubscriptionsRequest(IReadOnlyList<string> Names);

/// <summary>The requested subscriptions that exist.</summary>
/// <param name="Subscriptions">By name.</param>
[WireRecord]
internal sealed partial record DescribeSubscriptionsResponse(IReadOnlyList<ListedSubscription> Subscriptions);
