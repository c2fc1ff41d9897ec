using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Data;

/// <summary>A partition in a fetch session, with what its client last asked and was told.</summary>
internal sealed class SessionPartition(string topicName, Guid topicId, FetchRequest.Partition asked)
{
    private (KafkaError Error, long End, long Stable, long Start)? _told;

    /// <summary>Empty if the client names topics by id.</summary>
    public string TopicName => topicName;

    public Guid TopicId => topicId;

    public FetchRequest.Partition Asked { get; set; } = asked;

    /// <summary>Its topic's name in the connection's set; null while it is not there.</summary>
    public string? WatchedAs { get; set; }

    public bool IsForgotten { get; set; }

    /// <summary>Resolves the topic, and checks the leader epoch.</summary>
    public KafkaError Check(KafkaRequest request, out string name)
    {
        var found = request.Version < FetchRequest.TopicIdsSince
            ? topicName
            : ClusterLookup.TopicNameOf(request.Services, topicId);
        name = found ?? "";
        return found is null
            ? KafkaError.UnknownTopicId
            : ClusterLookup.CheckEpoch(request, name, Asked.Index, Asked.CurrentLeaderEpoch);
    }

    /// <summary>Whether the client must get this result, which then counts as told.</summary>
    public bool TakeNews(FetchResponse.Partition result)
    {
        var before = _told;
        _told = (result.Error, result.HighWatermark, result.LastStableOffset, result.LogStartOffset);
        return before != _told || result.Error != KafkaError.None || result.Records.Length > 0
            || result.PreferredReadReplica >= 0;
    }
}
