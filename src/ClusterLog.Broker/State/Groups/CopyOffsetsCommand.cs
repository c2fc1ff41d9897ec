using System.Collections.Immutable;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups;

/// <summary>
/// Stores offsets that a link read at its source. Needs <see cref="FeatureLevel.Links"/>. See
/// <see cref="CopiedOffsetRules"/>.
/// </summary>
/// <param name="At">Now, in Unix milliseconds.</param>
[Command(62)]
internal sealed partial record CopyOffsetsCommand(CopiedGroup Copy, long At, GroupLimits Limits) : GroupCommand;

/// <summary>Turns a group's copied offsets into its own, and restarts their retention.</summary>
/// <param name="UsedAt">The group's <see cref="ConsumerGroup.UsedAt"/>. If that has changed, nothing happens.</param>
[Command(63)]
internal sealed partial record AdoptOffsetsCommand(string Group, long UsedAt, long At) : GroupCommand;

/// <summary>Offsets of one group of a link's source.</summary>
/// <param name="IsPaused">Whether the group is paused at the source.</param>
/// <param name="ChosenAt">The earliest possible time at which the link's controller chose these offsets.</param>
[WireRecord]
internal sealed partial record CopiedGroup(
    string Name, bool IsPaused, long ChosenAt, ImmutableArray<CopiedOffset> Offsets);

/// <summary>The range in which a partition's offset must be. Invariant: Lowest &lt;= Highest.</summary>
/// <param name="CreatedAt">The metadata entry that created the mirror topic.</param>
/// <param name="Lowest">No work below it is needed again. A partition without an offset gets this one.</param>
/// <param name="Highest">An offset that a link has stored is lowered to this one.</param>
/// <param name="Note">The client's metadata, which belongs to <paramref name="Highest"/>.</param>
[WireRecord]
internal readonly partial record struct CopiedOffset(
    string Topic,
    long CreatedAt,
    [WireField(Min = 0)] int Partition,
    [WireField(Min = 0)] long Lowest,
    [WireField(Min = 0)] long Highest,
    string Note);
