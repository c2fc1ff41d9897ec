using System.Diagnostics.Metrics;

namespace ClusterLog.Broker.Foundation.Telemetry;

/// <summary>The counters of tiered storage.</summary>
internal sealed class TieringCounters(Func<string, string, string, Counter<long>> create)
{
    private readonly Counter<long> _errors = create("tiered.errors", "{error}", "Failures of tiered storage, by operation.");

    public Counter<long> Uploaded { get; } = create("tiered.upload.bytes", "By", "Bytes uploaded to the object store and verified.");

    public Counter<long> Downloaded { get; } = create("tiered.download.bytes", "By", "Bytes downloaded from the object store for readers.");

    public Counter<long> Deleted { get; } = create("tiered.deleted", "{object}", "Expired and orphaned objects deleted.");

    public void Failed(TieringOperation operation) => _errors.Add(1, new KeyValuePair<string, object?>("operation", operation.ToString()));
}

internal enum TieringOperation
{
    Upload,
    Read,
    Collect,
    Verify,
}
