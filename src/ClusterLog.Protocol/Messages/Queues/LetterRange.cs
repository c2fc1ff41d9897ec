using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Adjacent offsets of dead letters.</summary>
/// <param name="End">One past the last.</param>
[WireRecord]
internal sealed partial record LetterRange(long First, long End)
{
    /// <summary>The most ranges in a request or a response.</summary>
    public const int CountMax = 10_000;
}
