namespace ClusterLog.Gateways.Sessions;

/// <summary>
/// Lets a gateway ask its counterparts on other brokers for what they hold in memory. Questions and answers travel as
/// JSON, so their property names must not change. Keep them small. Thread safe.
/// </summary>
internal interface IGatewayPeers
{
    /// <summary>The other brokers that can be asked now. None below feature level 32.</summary>
    IEnumerable<int> Brokers { get; }

    void Serve<TQuestion, TAnswer>(string subject, Func<TQuestion, TAnswer> answer);

    /// <summary>Returns the default if the broker does not answer, or has that gateway off.</summary>
    Task<TAnswer?> AskAsync<TAnswer>(int broker, string subject, object question, CancellationToken cancellationToken);

    Task<TAnswer?[]> AskAllAsync<TAnswer>(string subject, object question, CancellationToken cancellationToken) =>
        Task.WhenAll(Brokers.Select(broker => AskAsync<TAnswer>(broker, subject, question, cancellationToken)));
}
