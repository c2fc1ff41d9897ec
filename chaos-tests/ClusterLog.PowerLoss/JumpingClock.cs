using System.Globalization;

namespace ClusterLog.PowerLoss;

/// <summary>
/// The system's time, with a wall clock that is wrong by the number of days in a file. As after <c>date --set</c>,
/// timers and the monotonic clock are unaffected.
/// </summary>
/// <param name="path">The file; absent, empty or null means the right time.</param>
internal sealed class JumpingClock(string? path) : TimeProvider
{
    private readonly ControlFile<TimeSpan> _offset = new(path, Parse, System);

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _offset.Value;

    private static TimeSpan Parse(string days) =>
        days.Length == 0 ? TimeSpan.Zero : TimeSpan.FromDays(int.Parse(days, CultureInfo.InvariantCulture));
}
