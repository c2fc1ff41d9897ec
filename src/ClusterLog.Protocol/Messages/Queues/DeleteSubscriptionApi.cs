using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Deletes a subscription and its delivery state.</summary>
/// <param name="TimeoutMs">How long to wait for the commit.</param>
[WireRequest<DeleteSubscriptionResponse>(29)]
internal sealed partial record DeleteSubscriptionRequest(string Name, int TimeoutMs)
{
    /// <summary>Also delete the topic, if it was created with the subscription and has no other.</summary>
    [WireOptional]
    public bool WithTopic { get; init; }
}

/// <summary>The subscription is deleted.</summary>
[WireRecord]
internal sealed partial record DeleteSubscriptionResponse;
