using ClusterLog.Client;

namespace ClusterLog.Gateways.Sessions;

/// <summary>One use of a pooled client. Dispose the lease, never the client.</summary>
internal sealed class ClientLease(ClusterLogClient client, Lazy<Producer> producer, GatewayCaller caller, Action release, CancellationToken ended) : IDisposable
{
    private Action? _release = release;

    public ClusterLogClient Client => client;

    /// <summary>The caller's shared producer, which reports backpressure instead of waiting. Do not dispose it.</summary>
    public Producer Producer => producer.Value;

    /// <summary>
    /// As <see cref="Producer"/>, for <c>ProduceBatchAsync</c> only. It reports record ids, and waits for quotas.
    /// </summary>
    public Producer IdProducer => LazyIdProducer!.Value;

    /// <summary>Null in <see cref="Routing"/>.</summary>
    public Lazy<Producer>? LazyIdProducer { private get; init; }

    /// <summary>As <see cref="Producer"/>, but it reports record ids.</summary>
    public Producer StreamProducer => LazyStreamProducer!.Value;

    /// <summary>Null in <see cref="Routing"/>.</summary>
    public Lazy<Producer>? LazyStreamProducer { private get; init; }

    /// <summary>The user name, or <c>ANONYMOUS</c>.</summary>
    public string User => caller.Session.User;

    public GatewayCaller Caller => caller;

    /// <summary>Cancelled when the session ends or the broker stops. The client is disposed right after.</summary>
    public CancellationToken Ended => ended;

    /// <summary>
    /// The caller's second client, which can write to the queues that its exchanges and SNS topics lead to. Use it for
    /// nothing else. It connects on first use, and is part of this lease.
    /// </summary>
    public ClientLease Routing => field ??= OpenRouting!();

    /// <summary>Null in <see cref="Routing"/> itself.</summary>
    public Func<ClientLease>? OpenRouting { private get; init; }

    public void Dispose() => Interlocked.Exchange(ref _release, null)?.Invoke();
}
