using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Gives each fetch request a <see cref="Fetching.Fetch"/> that serves it: one that has served before, where there is any.</summary>
internal sealed class FetchService(ClientServices services)
{
    /// <summary>What all spares of a broker may keep: some thousand fetches of a few partitions. Beyond it new ones are made.</summary>
    private const int SparesBytesMax = 8 << 20;

    /// <summary>What one may keep: some hundred partitions, or some thousand batches. A larger one serves once.</summary>
    private const int SpareBytesMax = 512 << 10;

    /// <summary>Reading fewer partitions again costs less than remembering them.</summary>
    private const int WatchedMin = 16;

    private readonly SizedSpares<Fetch> _spares = new(SparesBytesMax, SpareBytesMax);

    public FetchSets Sets { get; } = new(services.Time);

    /// <summary>Copies the partitions before it returns. Ends the request with Complete or Fail, on any thread.</summary>
    public void Fetch(
        ServiceRequest request,
        ReadOnlySpan<FetchPartition> partitions,
        int maxWaitMs,
        int minBytes,
        int maxBytes,
        string? rack = null)
    {
        var set = TryWatch(request, partitions);
        Start(request, set is null ? partitions : [], set, new(maxWaitMs, minBytes, maxBytes, rack));
    }

    /// <summary>Fetches from a set that the caller has entered, and exits it. Reports only what it has read.</summary>
    public void Fetch(ServiceRequest request, FetchSet set, FetchLimits limits) => Start(request, [], set, limits);

    private void Start(
        ServiceRequest request, ReadOnlySpan<FetchPartition> partitions, FetchSet? set, FetchLimits limits)
    {
        limits = limits with { MaxBytes = request.Caller.Quota.LimitFetch(limits.MaxBytes) };
        (_spares.Take() ?? new Fetch(services, _spares)).Start(request, partitions, set, limits);
    }

    private FetchSet? TryWatch(ServiceRequest request, ReadOnlySpan<FetchPartition> partitions)
    {
        // A link's result also depends on its marks and on the leader's contact with its followers.
        if (partitions.Length < WatchedMin || request.ReadsForLink || request.ReadsForBackup
            || !request.Caller.Closed.CanBeCanceled)
        {
            return null;
        }

        var bytes = 0L;
        foreach (ref readonly var wanted in partitions)
        {
            bytes += FetchSet.SizeOf(wanted.Topic);
        }

        var set = Sets.TryEnter(request.Caller, bytes);
        if (set?.Replace(partitions) == false)
        {
            // A plain fetch names the repeated partition in its error.
            set.Exit();
            return null;
        }

        return set;
    }
}

internal readonly record struct FetchLimits(int MaxWaitMs, int MinBytes, int MaxBytes, string? Rack);
