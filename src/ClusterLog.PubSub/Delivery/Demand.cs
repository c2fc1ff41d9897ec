namespace ClusterLog.PubSub.Delivery;

/// <summary>What a consumer has room for. As at Google, the last message may exceed the bytes.</summary>
internal readonly record struct Demand(long Messages, long Bytes)
{
    public bool IsEmpty => Messages <= 0 || Bytes <= 0;
}
