namespace ClusterLog.Client.Groups;

/// <summary>
/// One life of a member, as its own clock has it. A process that stood still learns by it that its partitions may be with others, before
/// it begins another record, and before anybody can tell it. What is over stays over. Thread safe.
/// </summary>
internal sealed class MemberSession(string memberId, TimeProvider time)
{
    private const long Over = long.MinValue;

    private long _endsAt = long.MaxValue;

    public string MemberId { get; } = memberId;

    /// <summary>Whether nothing more is to be begun. Who hears so can rely on it: the session is not renewed any more.</summary>
    public bool IsOver
    {
        get
        {
            var endsAt = Volatile.Read(ref _endsAt);
            return time.GetTimestamp() >= endsAt
                && (endsAt == Over || Interlocked.CompareExchange(ref _endsAt, Over, endsAt) == endsAt || IsOver);
        }
    }

    /// <summary>The coordinator has heard the member, whose session lasts until this timestamp now. False if it was over before.</summary>
    /// <remarks>One caller at a time.</remarks>
    public bool TryRenew(long endsAt)
    {
        var known = Volatile.Read(ref _endsAt);
        return time.GetTimestamp() < known && Interlocked.CompareExchange(ref _endsAt, endsAt, known) == known;
    }
}
