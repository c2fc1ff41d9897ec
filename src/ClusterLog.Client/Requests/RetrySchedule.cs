using System.Globalization;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Client.Requests;

/// <summary>When records of a subscription come again that have failed, as its settings say. Immutable.</summary>
/// <param name="Policy">How often, and after which pauses.</param>
/// <param name="Jitter">The most that is added to a pause, within the longest; null for half of it.</param>
/// <param name="ReadAt">When the settings were read, as a timestamp.</param>
internal sealed record RetrySchedule(RetryPolicy Policy, TimeSpan? Jitter, long ReadAt)
{
    private const string Proportional = "proportional";

    /// <summary>Reads all settings of a subscription, as brokers write them.</summary>
    public static RetrySchedule Read(IReadOnlyList<KeyValuePair<string, string>> settings, long now)
    {
        var texts = settings.ToDictionary(StringComparer.Ordinal);
        var failuresMax = int.Parse(texts[SubscriptionSetting.FailuresMax], CultureInfo.InvariantCulture);
        var policy = new RetryPolicy
        {
            Attempts = failuresMax == 0 ? int.MaxValue : failuresMax,
            Backoff = ParseTime(texts[SubscriptionSetting.Backoff]),
            BackoffMax = ParseTime(texts[SubscriptionSetting.BackoffMax]),
        };
        var jitter = texts[SubscriptionSetting.BackoffJitter];
        return new RetrySchedule(policy, jitter == Proportional ? null : ParseTime(jitter), now);
    }

    /// <summary>The longest pause before a record comes again that has failed so often; the longest time of all if it does not.</summary>
    public TimeSpan PauseAfter(int failures) =>
        failures >= Policy.Attempts ? TimeSpan.MaxValue
        : Jitter is { } jitter ? TimeSpan.FromTicks(Math.Min(Policy.BackoffMax.Ticks, (Policy.PauseAfter(failures, 0.5) + jitter).Ticks))
        : Policy.PauseAfter(failures, 1);

    private static TimeSpan ParseTime(string text) =>
        DurationParser.TryParse(text, out var duration) ? duration : throw new FormatException($"'{text}' is not a duration.");
}
