using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>What a broker adds to its status for a diagnosis. It leaves out what the caller may not see.</summary>
/// <param name="Problems">Those of its certificates and settings, and what it could not check.</param>
/// <param name="GroupLags">Of the groups that it coordinates, the 100 with the oldest records.</param>
/// <param name="GroupLetters">The 100 groups with the most dead letters in the partitions that it leads.</param>
[WireRecord]
internal sealed partial record StatusDetails(
    IReadOnlyList<HealthProblem> Problems,
    IReadOnlyList<StatusGroupLag> GroupLags,
    IReadOnlyList<StatusGroupLetters> GroupLetters);

/// <summary>A consumer group's lag in one topic.</summary>
/// <param name="Records">The offsets after the committed ones.</param>
/// <param name="AgeMs">The age of the oldest of those records.</param>
[WireRecord]
internal sealed partial record StatusGroupLag(string Group, string Topic, long Records, long AgeMs);

/// <summary>The number of a consumer group's dead letters.</summary>
[WireRecord]
internal sealed partial record StatusGroupLetters(string Group, long Count);
