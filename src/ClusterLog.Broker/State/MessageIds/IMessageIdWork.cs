using ClusterLog.Broker.State.Keys;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.MessageIds;

/// <summary>A batch that may wait for an archive lookup, after which it is posted to its shard again.</summary>
internal interface IMessageIdWork : IShardWork
{
    /// <summary>One id per record; null if the batch has none.</summary>
    KeyDigest[]? MessageIds { get; }

    /// <summary>The latest answer from the archive, which may be outdated.</summary>
    MessageIdLookup? Lookup { get; set; }

    /// <summary>The places from an answer that the index has accepted.</summary>
    MessageIdPlace?[] Archived { get; set; }
}
