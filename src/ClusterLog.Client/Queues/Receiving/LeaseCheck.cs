namespace ClusterLog.Client.Queues;

/// <summary>What is to be done about leases at one time.</summary>
/// <param name="Extend">Those that somebody works on, and that end before long.</param>
/// <param name="Release">Those that have waited too long for anybody to work on them.</param>
/// <param name="Ended">Those that are over.</param>
/// <param name="NextAt">When to look again, as a timestamp; long.MaxValue for not before there are others.</param>
internal sealed record LeaseCheck(
    IReadOnlyList<HeldLease> Extend, IReadOnlyList<HeldLease> Release, IReadOnlyList<HeldLease> Ended, long NextAt);
