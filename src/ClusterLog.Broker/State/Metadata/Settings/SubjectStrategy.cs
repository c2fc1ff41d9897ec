namespace ClusterLog.Broker.State.Metadata;

/// <summary>How the subject of a key or value is named. The numbers are stored.</summary>
internal enum SubjectStrategy
{
    /// <summary><c>TOPIC-key</c> or <c>TOPIC-value</c>.</summary>
    Topic = 0,

    /// <summary>The full name of the record type.</summary>
    Record = 1,

    /// <summary><c>TOPIC-RECORD</c>.</summary>
    TopicRecord = 2,
}
