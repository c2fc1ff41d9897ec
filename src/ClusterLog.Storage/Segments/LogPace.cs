using ClusterLog.Storage.Foundation;

namespace ClusterLog.Storage.Segments;

/// <summary>
/// In which steps a log can be cut at its beginning: what is given up leaves the disk a segment at a time, at a
/// checkpoint. Immutable; swapped whole while the log is written.
/// </summary>
/// <param name="SegmentBytesMax">
/// Bytes at which a segment ends; at most <see cref="StorageOptions.SegmentBytesMax"/>, which 0 means.
/// </param>
/// <param name="SegmentAgeMax">How long a segment is written to, at most; zero for as long as it has room.</param>
/// <param name="KeepsCheckpoints">
/// Whether a checkpoint is kept near the end of every segment, so that the log can begin there; else only few are.
/// </param>
internal sealed record LogPace(long SegmentBytesMax, TimeSpan SegmentAgeMax, bool KeepsCheckpoints)
{
    /// <summary>The files after which the shortest time that <see cref="SegmentAgeWanted"/> gets doubles.</summary>
    private const double FilesPerDoubling = 8;

    /// <summary>That of a log which is rarely cut, if ever.</summary>
    public static LogPace Default { get; } = new(0, TimeSpan.Zero, KeepsCheckpoints: false);

    /// <summary>
    /// A user's wish for <see cref="SegmentAgeMax"/>; zero for none. It yields as the log gets more files: however
    /// short it is, it makes about 110 in a day and 180 in a year.
    /// </summary>
    public TimeSpan SegmentAgeWanted { get; init; }

    /// <summary>Whether segments end by their age.</summary>
    public bool EndsByAge => SegmentAgeMax > TimeSpan.Zero || SegmentAgeWanted > TimeSpan.Zero;

    /// <summary>Whether a segment of this age is to end, in a log that has so many.</summary>
    public bool IsOld(TimeSpan age, int segments) =>
        (SegmentAgeMax > TimeSpan.Zero && age >= SegmentAgeMax)
        || (SegmentAgeWanted > TimeSpan.Zero
            && age >= SegmentAgeWanted
            && age.TotalSeconds >= Math.Pow(2, segments / FilesPerDoubling));
}
