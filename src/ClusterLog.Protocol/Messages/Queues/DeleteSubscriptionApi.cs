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

    /// <summary>With <c>withTopic</c>: fail with QueueInUse if a consumer is attached. From feature level 32.</summary>
    [WireOptional]
    public bool IfUnused { get; init; }

    /// <summary>The same if the topic would be deleted with records that are ready.</summary>
    [WireOptional]
    public bool IfEmpty { get; init; }
}

/// <summary>The subscription is deleted.</summary>
[WireRecord]
internal sealed partial record DeleteSubscriptionResponse;
