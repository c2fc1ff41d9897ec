namespace ClusterLog.Client;

/// <summary>
/// Options for a new topic; see <see cref="Admin.CreateTopicAsync(string, CreateTopicOptions, CancellationToken)"/>.
/// </summary>
public sealed record CreateTopicOptions
{
    /// <summary>The number of partitions; default 0, which uses the cluster's default.</summary>
    public int Partitions { get; init; }

    /// <summary>The replication factor; default 0, which uses the cluster's default.</summary>
    public int Replicas { get; init; }

    /// <summary>
    /// Topic settings by name, such as <c>64MiB</c> for <see cref="Protocol.TopicSetting.RetentionBytes"/>. Omitted
    /// settings use their defaults. The brokers reject an unknown name or invalid value with
    /// <see cref="Protocol.ErrorCode.InvalidArgument"/>. Default empty.
    /// </summary>
    public IReadOnlyDictionary<string, string> Config { get; init; } = new Dictionary<string, string>();
}
