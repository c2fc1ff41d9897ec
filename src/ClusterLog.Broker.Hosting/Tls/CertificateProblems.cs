using System.Globalization;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Broker.Hosting.Tls;

/// <summary>Describes certificates that end soon, and TLS files that could not be reloaded.</summary>
internal static class CertificateProblems
{
    /// <summary>The same as in the alert ClusterLogCertificateExpiring.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromDays(14);

    /// <param name="expiries">As from <see cref="CertificateStore.GetExpiries"/>.</param>
    public static IEnumerable<HealthProblem> Of(
        IEnumerable<(string Certificate, long Seconds)> expiries, string? reloadError, DateTimeOffset now)
    {
        foreach (var (certificate, seconds) in expiries)
        {
            var isCa = certificate == "ca";
            var name = isCa ? "a trusted CA" : "the broker's certificate";
            var end = DateTimeOffset.FromUnixTimeSeconds(seconds);
            var date = end.ToString("u", CultureInfo.InvariantCulture);
            if (end <= now)
            {
                // A CA file may still list one that nothing depends on.
                var kind = isCa ? ProblemKind.CertificateExpiring : ProblemKind.CertificateExpired;
                yield return new(kind, $"{name} expired at {date}");
            }
            else if (end - now < Notice)
            {
                yield return new(
                    ProblemKind.CertificateExpiring, $"{name} expires in {HumanFormat.Duration(end - now)}, at {date}");
            }
        }

        if (reloadError is not null)
        {
            yield return new(ProblemKind.CertificateReloadFailed, reloadError);
        }
    }
}
