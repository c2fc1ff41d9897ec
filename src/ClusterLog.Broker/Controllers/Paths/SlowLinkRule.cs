using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Controllers.Paths;

/// <summary>
/// Decides whether a broker's links are much worse than those of a majority of all brokers. So links that are equally
/// bad make nobody slow. A broker that is slow already is judged by limits half as strict. Pure.
/// </summary>
internal static class SlowLinkRule
{
    private const int Factor = 4;

    /// <summary>A smaller difference is not worth the uneven load.</summary>
    private const long FarMicrosecondsMin = 20_000;

    /// <summary>Above this, a busy CPU or disk is as likely to be the limit as the link.</summary>
    private const long ThinBytesPerSecondMax = 10_000_000;

    /// <summary>Whether the answer depends on the other brokers' reports. Otherwise it is no.</summary>
    public static bool IsSuspect(LinkReport own) =>
        own.RoundTripMicroseconds >= FarMicrosecondsMin / LeniencyOf(own) || MayBeThin(own);

    public static bool MayBeThin(LinkReport own) =>
        own.IsLimited && own.BytesPerSecond < ThinBytesPerSecondMax * LeniencyOf(own);

    /// <param name="brokers">How many the cluster has, including those that have not answered.</param>
    /// <returns>Null if the broker is not slow.</returns>
    public static Slowness? Judge(LinkReport own, IReadOnlyList<LinkReport> others, int brokers)
    {
        var factor = Factor / LeniencyOf(own);
        var majority = (brokers / 2) + 1;

        // Thin comes first, because a full link also lengthens the round trip.
        var rate = others.Select(static other => other.BytesPerSecond).OrderDescending()
            .ElementAtOrDefault(majority - 1);
        if (rate > 0 && MayBeThin(own) && rate >= own.BytesPerSecond * factor)
        {
            return new(
                IsThin: true,
                $"its links carry only {HumanFormat.Bytes(own.BytesPerSecond)}/s, while most brokers can send at "
                + $"least {HumanFormat.Bytes(rate)}/s");
        }

        var roundTrip = others.Select(static other => other.RoundTripMicroseconds)
            .Where(static microseconds => microseconds > 0).Order().ElementAtOrDefault(majority - 1);
        if (roundTrip > 0
            && own.RoundTripMicroseconds >= roundTrip * factor
            && own.RoundTripMicroseconds - roundTrip >= FarMicrosecondsMin / LeniencyOf(own))
        {
            return new(
                IsThin: false,
                $"its nearest peer is {own.RoundTripMicroseconds / 1000} ms away, while most brokers have one within "
                + $"{(roundTrip + 999) / 1000} ms");
        }

        return null;
    }

    private static int LeniencyOf(LinkReport own) => own.IsSlow ? 2 : 1;
}

/// <summary>Why a broker should lead nothing.</summary>
/// <param name="IsThin">Whether it is the bandwidth, and not the distance.</param>
internal sealed record Slowness(bool IsThin, string Reason);
