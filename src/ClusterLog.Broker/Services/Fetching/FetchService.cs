using ClusterLog.Protocol.Messages;

namespace ClusterLog.Broker.Services.Fetching;

/// <summary>Gives each fetch request a <see cref="Fetching.Fetch"/> that serves it: one that has served before, where there is any.</summary>
internal sealed class FetchService(ClientServices services)
{
    /// <summary>What all spares of a broker may keep: some thousand fetches of a few partitions. Beyond it new ones are made.</summary>
    private const int SparesBytesMax = 8 << 20;

    /// <summary>What one may keep: some hundred partitions, or some thousand batches. A larger one serves once.</summary>
    private const int SpareBytesMax = 512 << 10;

    private readonly SizedSpares<Fetch> _spares = new(SparesBytesMax, SpareBytesMax);

    /// <summary>Copies the partitions before it returns. Ends the request with Complete or Fail, on any thread.</summary>
    public void Fetch(ServiceRequest request, ReadOnlySpan<FetchPartition> partitions, int maxWaitMs, int minBytes, int maxBytes, string? rack = null) =>
        (_spares.Take() ?? new Fetch(services, _spares)).Start(request, partitions, maxWaitMs, minBytes, request.Caller.Quota.LimitFetch(maxBytes), rack);
}
