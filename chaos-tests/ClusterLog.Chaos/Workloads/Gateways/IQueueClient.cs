namespace ClusterLog.Chaos.Workloads.Gateways;

/// <summary>One protocol's client for one queue. Each call uses one broker's gateway, and throws whatever its library throws.</summary>
internal interface IQueueClient
{
    string Protocol { get; }

    /// <summary>The confirmed messages that overtook an earlier one of their key, if the protocol has keys.</summary>
    IEnumerable<string> Misordered => [];

    Task DeclareAsync(int broker, CancellationToken cancellationToken);

    /// <summary>Sends the batches, and reports each message that the gateway confirms.</summary>
    Task SendAsync(int broker, IAsyncEnumerable<string[]> batches, Action<string> confirmed, CancellationToken cancellationToken);

    /// <summary>Receives until cancelled, and acknowledges the messages that <paramref name="accept"/> accepts.</summary>
    Task ReceiveAsync(int broker, Func<string, bool> accept, CancellationToken cancellationToken);
}
