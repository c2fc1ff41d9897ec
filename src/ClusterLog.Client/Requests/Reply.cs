using ClusterLog.Client.Records;

namespace ClusterLog.Client.Requests;

/// <summary>What the handler of a request returns.</summary>
/// <param name="Output">What it has sent besides.</param>
internal readonly record struct Reply(
    ReadOnlyMemory<byte>? Value, IReadOnlyList<RecordHeader>? Headers = null, HandlerOutput? Output = null);
