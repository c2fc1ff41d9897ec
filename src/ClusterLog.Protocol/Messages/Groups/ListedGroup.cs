using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>One group in a listing.</summary>
/// <param name="Members">The number of members.</param>
/// <param name="Epoch">Increases when members, subscriptions or assignments change.</param>
/// <param name="Coordinator">The number of its coordinator.</param>
[WireRecord]
internal sealed partial record ListedGroup(
    string Group, [WireField(As = typeof(byte))] GroupState State, int Members, long Epoch, int Coordinator)
{
    /// <summary>Whether it is paused.</summary>
    [WireOptional]
    public bool IsPaused { get; init; }
}
