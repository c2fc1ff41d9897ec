using System.Net;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Tracking;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services.Authentication;

/// <summary>
/// Limits password guesses per user and address, with leaky buckets in a fixed table. Nothing is evicted, so a flood of other names
/// cannot reset a bucket. The hash is seeded per process, so collisions cannot be chosen. Thread safe.
/// </summary>
internal sealed class LoginThrottle(int failuresPerMinuteMax, TimeProvider time)
{
    private const int Buckets = 1 << 16;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly long _startedAt = time.GetTimestamp();
    private readonly TimeSpan _cost = TimeSpan.FromTicks(Window.Ticks / failuresPerMinuteMax);
    private TimeSpan[]? _emptyAt;

    /// <summary>Call before revealing an attempt's result, so that parallel guesses gain nothing.</summary>
    /// <exception cref="BrokerException">TooManyRequests: the bucket is full, whatever the result.</exception>
    public void Check(string host, string user, bool hasFailed)
    {
        var index = HashCode.Combine(NetworkOf(host), user) & (Buckets - 1);
        lock (_gate)
        {
            var now = time.GetElapsedTime(_startedAt);
            var emptyAt = (_emptyAt?[index] > now ? _emptyAt[index] : now) + _cost;
            if (emptyAt - now > Window)
            {
                throw new BrokerException(
                    ErrorCode.TooManyRequests,
                    "Too many failed logins for this user from this address.",
                    (int)Math.Ceiling((emptyAt - now - Window).TotalMilliseconds));
            }

            if (hasFailed)
            {
                (_emptyAt ??= new TimeSpan[Buckets])[index] = emptyAt;
            }
        }
    }

    private static string NetworkOf(string host) =>
        IPAddress.TryParse(host, out var address) ? CallerNetwork.Of(address).ToString() : host;
}
