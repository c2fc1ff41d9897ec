using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Wire;
using ClusterLog.Raft;

namespace ClusterLog.Kafka.Connections;

/// <summary>
/// What a connection was last told about its place in a classic group. Once aiokafka learns that it was removed, it
/// commits its positions without a member id, which an empty group takes for an operator's reset. If a topic was
/// re-created meanwhile, that would skip the new one's records.
/// </summary>
internal sealed class ClassicMembership(Caller caller, RemovedClients removed)
{
    private string? _group;
    private bool _isRemoved;

    // The metadata version at its last join; zero if it joined over another connection.
    private LogIndex _joinedAt;

    public void OnJoined(string group, LogIndex metadataVersion)
    {
        _group = group;
        _isRemoved = false;
        _joinedAt = metadataVersion;
        removed.Remove(caller, group);
    }

    /// <summary>Call it with the answer to each request that names a member.</summary>
    public void OnAnswer(string group, KafkaError error)
    {
        if (error is not (KafkaError.UnknownMemberId or KafkaError.IllegalGeneration))
        {
            return;
        }

        if (_group != group)
        {
            _group = group;
            _joinedAt = LogIndex.Zero;
        }

        _isRemoved = true;
        removed.Add(caller, group, _joinedAt);
    }

    /// <summary>The client takes its positions from the group again, as after <c>assign()</c>.</summary>
    public void OnOffsetsFetched(string group)
    {
        _isRemoved &= _group != group;
        removed.Remove(caller, group);
    }

    /// <summary>Whether the client was removed from a group, and the topic is newer than its join.</summary>
    public bool MayHaveOldPositions(string group, TopicInfo topic)
    {
        if (_isRemoved && _group == group)
        {
            return topic.CreatedAt > _joinedAt;
        }

        // It may have lost that connection. But an admin tool can have the same client id and host, so this holds
        // only for a topic that has replaced another.
        return topic.Epochs.Generation > 0
            && removed.FindJoin(caller, group) is { } joinedAt
            && topic.CreatedAt > joinedAt;
    }
}
