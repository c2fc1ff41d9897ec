namespace ClusterLog.Broker.State.Watching;

/// <summary>One client's question of what has changed, and its wait for the answer. Safe to use from any thread.</summary>
internal sealed class MetadataWatch
{
    /// <summary>What a name takes beside its letters, about right.</summary>
    private const int NameBytes = 64;

    private readonly TaskCompletionSource _woken = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public MetadataWatch(long source, long since, IReadOnlyList<string>? topics, IReadOnlyList<string> newTopics, int maxWaitMs)
    {
        (Source, Since) = (source, since);
        Topics = topics?.ToHashSet(StringComparer.Ordinal);
        NewTopics = newTopics.ToHashSet(StringComparer.Ordinal);
        MaxWait = TimeSpan.FromMilliseconds(Math.Max(0, maxWaitMs));
    }

    /// <summary>Who gave the last answer.</summary>
    public long Source { get; }

    /// <summary>The version of the last answer.</summary>
    public long Since { get; }

    /// <summary>What the last answer was about too; null for all topics.</summary>
    public HashSet<string>? Topics { get; }

    /// <summary>What it was not about.</summary>
    public HashSet<string> NewTopics { get; }

    /// <summary>How long the client lets the broker wait for a change; zero for not at all.</summary>
    public TimeSpan MaxWait { get; }

    /// <summary>What its topics take of the broker's memory while it waits; about right.</summary>
    public long SizeBytes => Topics?.Sum(static name => (long)NameBytes + (2 * name.Length)) ?? 0;

    /// <summary>Completes when there is something to tell, or it is to wait no longer.</summary>
    public Task Woken => _woken.Task;

    public void Wake() => _woken.TrySetResult();
}
