using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Links;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Diagnosis;

/// <summary>What is known of a cluster at one moment. What could not be read is empty, and is in the gaps.</summary>
internal sealed record ClusterFacts(ClusterStatus Status, DateTimeOffset Now)
{
    public IReadOnlyList<SubscriptionDescription> Subscriptions { get; init; } = [];

    /// <summary>The names that users gave to queues, by stored name, where that does not show them.</summary>
    public IReadOnlyDictionary<string, QueueName> QueueNames { get; init; } = new Dictionary<string, QueueName>();

    public IReadOnlyList<ListedGroup> Groups { get; init; } = [];

    public IReadOnlyList<ListedTransaction> Transactions { get; init; } = [];

    public IReadOnlyList<LinkDescription> Links { get; init; } = [];

    /// <summary>The recent runs, newest first. Null if they could not be read.</summary>
    public IReadOnlyList<RecordedBackup>? Backups { get; init; }

    public IReadOnlyList<Gap> Gaps { get; init; } = [];

    /// <summary>The topics that links are copying. Nobody can consume them, so their backlog is no problem.</summary>
    public HashSet<string> FindMirrors() =>
    [
        .. Links.SelectMany(static link => link.Mirrors)
            .Where(static mirror => mirror.State != MirrorState.Promoted)
            .Select(static mirror => mirror.Topic),
    ];
}

/// <summary>Something that could not be read.</summary>
/// <param name="Text">What, and why not.</param>
/// <param name="IsDenied">Whether the caller lacks a right, so that asking again does not help.</param>
internal sealed record Gap(string Text, bool IsDenied = false)
{
    /// <summary>Whether a broker lacks the feature, so that more time does not help.</summary>
    public bool IsUnsupported { get; init; }
}
