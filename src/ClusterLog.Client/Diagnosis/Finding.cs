namespace ClusterLog.Client.Diagnosis;

/// <summary>A problem of a cluster. Its texts can hold users' names, and are not escaped.</summary>
/// <param name="Code">The stable name of the problem, for scripts.</param>
/// <param name="Subject">What has the problem.</param>
/// <param name="Summary">A short sentence, without a period.</param>
/// <param name="Evidence">What was observed.</param>
internal sealed record Finding(Severity Severity, string Code, Subject Subject, string Summary, string Evidence)
{
    /// <summary>What to do.</summary>
    public required string Advice { get; init; }

    /// <summary>The shell command for that, with placeholders in capitals. Null if no command can help.</summary>
    public string? Command { get; init; }
}

/// <summary>How urgent a finding is. The worst comes first.</summary>
internal enum Severity
{
    /// <summary>Data is unavailable or at risk now.</summary>
    Critical,

    /// <summary>Something needs an operator, while the cluster still serves.</summary>
    Warning,

    /// <summary>Something that may be deliberate, such as an unsafe setting.</summary>
    Notice,
}

/// <summary>What a finding is about.</summary>
/// <param name="Name">Its stored name or id; empty for the cluster.</param>
internal sealed record Subject(SubjectType Type, string Name = "")
{
    public static Subject Cluster { get; } = new(SubjectType.Cluster);

    public static Subject Of(BrokerStatus broker) => new(SubjectType.Broker, broker.Id.ToString());
}

/// <summary>The types of a <see cref="Subject"/>.</summary>
internal enum SubjectType
{
    Cluster,
    Broker,
    Topic,
    Queue,
    Group,
    Transaction,
    Link,
}
