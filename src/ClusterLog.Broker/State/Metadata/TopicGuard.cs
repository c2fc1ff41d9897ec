using ClusterLog.Protocol;

namespace ClusterLog.Broker.State.Metadata;

/// <summary>Restricts a command to one topic, so that a delayed or repeated command spares a later topic of the same name.</summary>
internal sealed record TopicGuard(string Topic, Guid Id)
{
    /// <summary>Null if the request names no id.</summary>
    public static TopicGuard? Of(string topic, Guid id) => id == Guid.Empty ? null : new TopicGuard(topic, id);

    /// <summary>The refusal if another topic has the name; otherwise null.</summary>
    public MetadataResult? Refuse(MetadataSnapshot snapshot) => snapshot.HasOtherTopic(Topic, Id)
        ? new MetadataResult(
            ErrorCode.TopicRecreated,
            $"Topic '{Topic}' was deleted and created again: expected id {Id}, found {snapshot.Topics[Topic].Id}.",
            snapshot.Version)
        : null;
}
