namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>What a scrape shows and nobody counts all the time; see <see cref="Controllers.Surveys.MetricsSurvey"/>.</summary>
internal sealed record SurveyFigures
{
    public static SurveyFigures None { get; } = new();

    /// <summary>The topics that take the most room here, the largest first.</summary>
    public IReadOnlyList<TopicSize> TopicSizes { get; init; } = [];

    /// <summary>Partitions here that have no leader that is known; how long for, in seconds.</summary>
    public IReadOnlyList<PartitionTrouble> WithoutLeader { get; init; } = [];

    /// <summary>How far the groups are behind that this broker coordinates, those first whose oldest record is the oldest.</summary>
    public IReadOnlyList<GroupLag> GroupLags { get; init; } = [];

    /// <summary>Pairs of group and topic that are left out of these.</summary>
    public int GroupLagsHidden { get; init; }

    /// <summary>What subscriptions have left to do in the partitions led here, those first whose oldest record is the oldest.</summary>
    public IReadOnlyList<QueueDepth> QueueDepths { get; init; } = [];

    /// <summary>Subscriptions, or queues where there are too many, that are left out of these.</summary>
    public int QueueDepthsHidden { get; init; }

    /// <summary>The dead letters that wait in topics led here, the subscriptions with the most first.</summary>
    public IReadOnlyList<LetterDepth> LetterDepths { get; init; } = [];

    /// <summary>The same for consumer groups.</summary>
    public IReadOnlyList<GroupLetterDepth> GroupLetterDepths { get; init; } = [];

    /// <summary>The topics led here with dead letters or due messages to pass on, those with the most first.</summary>
    public IReadOnlyList<LetterBacklog> LetterBacklogs { get; init; } = [];

    /// <summary>The age of the oldest open or ending transaction that this broker coordinates.</summary>
    public TimeSpan OldestTransaction { get; init; }

    /// <summary>Bytes in the object store, of the partitions led here.</summary>
    public long RemoteBytes { get; init; }

    /// <summary>Bytes of those partitions that are past local retention and not uploaded.</summary>
    public long OverdueBytes { get; init; }
}

/// <summary>How many dead letters of a subscription to a topic were neither redriven nor purged.</summary>
internal readonly record struct LetterDepth(string Subscription, string Topic, long Letters);

/// <summary>How many dead letters of a consumer group wait in the partitions led here.</summary>
internal readonly record struct GroupLetterDepth(string Group, long Letters);

/// <summary>See <see cref="State.Partitions.LetterPace.CountBacklog"/>.</summary>
internal readonly record struct LetterBacklog(string Topic, long Records);

/// <summary>Bytes of a topic's segments on this broker.</summary>
internal readonly record struct TopicSize(string Topic, long Bytes);

/// <summary>A partition that something is wrong with, and how much.</summary>
internal readonly record struct PartitionTrouble(string Topic, int Partition, double Value);

/// <summary>How far a consumer group is behind in a topic.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Topic">The topic's name.</param>
/// <param name="Records">Offsets behind those that were committed.</param>
/// <param name="Age">How old the first of them is.</param>
/// <param name="NotBegun">Partitions with records in which it has committed nothing: these are in neither of the two.</param>
internal readonly record struct GroupLag(string Group, string Topic, long Records, TimeSpan Age, int NotBegun)
{
    public bool IsPaused { get; init; }
}
