namespace ClusterLog.Broker.State.Machines;

/// <summary>A part of a partition that follows its replica's events. Called on the shard's thread.</summary>
internal interface IPartitionFeature
{
    /// <summary>The topic's settings, replicas or subscriptions may have changed.</summary>
    void OnMetadataChanged()
    {
    }

    void OnLeaderChanged(bool leads);

    /// <summary>A time has come that some feature asked for. Each asks again for what it still needs.</summary>
    void OnDue(long nowMilliseconds)
    {
    }
}
