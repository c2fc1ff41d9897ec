using ClusterLog.Broker.State.Accounts;
using ClusterLog.Broker.State.Quotas;
using ClusterLog.Protocol;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Broker.Services;

/// <summary>Applies a user's quotas to one connection. <see cref="ChargeFetch"/> is thread-safe; the rest is for the connection's reader.</summary>
internal sealed class CallerQuota
{
    /// <summary>Added to the debt, so that a retry finds credit for more than one request.</summary>
    private const int RetryMsMin = 100;

    /// <summary>Bounds how long a client takes to notice a raised quota.</summary>
    private const int RetryMsMax = 2000;

    // Requests outside the quota still cost the broker. A connection may send 8 MiB or 1,024 of them per second before its reads pause.
    private const int OverheadBytesPerSecond = 8 << 20;
    private const int OverheadBytesPerRequest = 8 << 10;

    private SecuritySnapshot? _applied;
    private ConnectionQuota? _connection;
    private UserUsage? _usage;
    private RateBucket? _overhead;

    /// <summary>How long to stop reading from a client that ignores retry-after.</summary>
    public TimeSpan ReadPause => _overhead is null ? TimeSpan.Zero : TimeSpan.FromMilliseconds(Math.Min(_overhead.DebtMs, RetryMsMax));

    /// <summary>Counts the connection and picks up changed quotas. If false, the request has failed and the connection must close.</summary>
    public bool TryConnect(ServiceRequest request)
    {
        var security = request.Services.Metadata.Snapshot.Security;
        if (ReferenceEquals(security, _applied))
        {
            return true;
        }

        try
        {
            _connection ??= ConnectionQuota.Acquire(request.Services, request.Caller);
        }
        catch (BrokerException error)
        {
            request.Fail(error.Code, error.Message, error.RetryAfterMs);
            return false;
        }

        var quota = security.QuotaOf(request.Caller.Principal.Name);
        _usage = _connection.Usage;
        _usage.Produced.Rate = quota.ProduceBytesPerSecond ?? 0;
        _usage.Fetched.Rate = quota.FetchBytesPerSecond ?? 0;
        _usage.Requests.Rate = quota.RequestsPerSecond ?? 0;
        _applied = security;
        return true;
    }

    /// <summary>Charges a request, or fails it and returns false. Call it after <see cref="TryConnect"/> and before decoding the body.</summary>
    public bool TryAdmit(ServiceRequest request, QuotaClass kind, long bytes)
    {
        var usage = _usage!;
        if (kind == QuotaClass.Essential)
        {
            if (usage.Requests.Rate > 0)
            {
                ChargeOverhead(request, bytes);
            }

            return true;
        }

        if ((kind == QuotaClass.Produce && !HasCredit(request, usage.Produced, "produce_bytes", "produced bytes", bytes))
            || (kind == QuotaClass.Fetch && !MayFetch(request, bytes))
            || !HasCredit(request, usage.Requests, "requests", "requests", bytes))
        {
            return false;
        }

        usage.Requests.Spend(1);
        usage.Produced.Spend(kind == QuotaClass.Produce ? bytes : 0);
        return true;
    }

    /// <summary>Fails the request and returns false while the caller is over its quota of fetched bytes.</summary>
    public bool MayFetch(ServiceRequest request, long requestBytes = 0) =>
        _usage is null || HasCredit(request, _usage.Fetched, "fetch_bytes", "fetched bytes", requestBytes);

    /// <summary>Limits a reply to one second's worth, so that a throttled consumer progresses evenly.</summary>
    public int LimitFetch(int bytes) => _usage is { Fetched.Rate: > 0 and var rate } ? (int)Math.Min(bytes, rate) : bytes;

    public void ChargeFetch(long bytes) => _usage?.Fetched.Spend(bytes);

    /// <summary>Call once, when the connection has ended.</summary>
    public void Disconnect() => _connection?.Dispose();

    private bool HasCredit(ServiceRequest request, RateBucket bucket, string quota, string unit, long bytes)
    {
        var debtMs = bucket.DebtMs;
        if (debtMs > 0)
        {
            ChargeOverhead(request, bytes);
            Reject(request, quota, $"{bucket.Rate} {unit} per second", (int)Math.Min(debtMs + RetryMsMin, RetryMsMax));
        }

        return debtMs == 0;
    }

    private void ChargeOverhead(ServiceRequest request, long bytes) =>
        (_overhead ??= new(request.Services.Time) { Rate = OverheadBytesPerSecond }).Spend(Math.Max(bytes, OverheadBytesPerRequest));

    private static void Reject(ServiceRequest request, string quota, string limit, int retryAfterMs)
    {
        var principal = request.Caller.Principal;
        request.Services.Metrics.QuotaExceeded(quota);

        // Clients that predate logins treat the unknown code QuotaExceeded as permanent.
        request.Fail(
            principal.IsAnonymous ? ErrorCode.TooManyRequests : ErrorCode.QuotaExceeded,
            $"{principal} exceeds its quota of {limit} on broker {request.Services.Options.BrokerId}.",
            retryAfterMs);
    }
}
