using ClusterLog.Protocol;

namespace ClusterLog.Client;

/// <summary>Where and how brokers push a subscription's records.</summary>
/// <param name="Url">An http or https URL that the brokers' Push.AllowedDestinations allows.</param>
public sealed record PushOptions(Uri Url)
{
    /// <summary>The form of each request; default raw.</summary>
    public PushFormat Format { get; init; }

    /// <summary>Maximum requests in flight, 1 to 64; default 4.</summary>
    public int Concurrency { get; init; } = 4;

    /// <summary>How long the endpoint has to answer, 100 ms to 10 minutes; default 15 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Record headers to send as HTTP headers. Each starts with <c>x-</c> and may end in <c>*</c>. <c>content-type</c> is always sent.</summary>
    public IReadOnlyList<string> ForwardHeaders { get; init; } = [];
}
