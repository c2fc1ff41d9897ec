namespace ClusterLog.Links.Rounds;

/// <summary>How far a whole link has come, in Unix milliseconds. No time ever falls.</summary>
/// <param name="CaughtUpAtMs">The mirrors have every record that the source had at this time.</param>
/// <param name="ConnectedAtMs">
/// When a broker last opened a connection for records. The source may have been rolled back until then, so progress
/// that was read earlier must be read again: the output of its work may no longer exist.
/// </param>
/// <param name="WholeAtMs">Transactions that had committed by this time are here with their offsets and acks.</param>
internal sealed record LinkTimes(long CaughtUpAtMs = 0, long ConnectedAtMs = 0, long WholeAtMs = 0)
{
    public LinkTimes Merge(LinkTimes other) => new(
        Math.Max(CaughtUpAtMs, other.CaughtUpAtMs),
        Math.Max(ConnectedAtMs, other.ConnectedAtMs),
        Math.Max(WholeAtMs, other.WholeAtMs));
}
