namespace ClusterLog.Broker.Controllers.Surveys;

/// <summary>How a broker is, for the health endpoints. Read from any thread, and cheap.</summary>
internal interface IBrokerHealth
{
    /// <summary>False once the broker cannot go on and must be restarted.</summary>
    bool IsLive { get; }

    /// <summary>
    /// Whether this broker's replicas have leaders and are in sync, so that clients may be sent here and the next
    /// broker may be stopped.
    /// </summary>
    bool IsReady { get; }

    /// <summary>What has failed although the broker goes on, in words; empty when nothing has.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>The same in numbers; null where nobody counts.</summary>
    HealthFigures? Figures => null;

    /// <summary>Why it is not live or not ready, in words; empty when it is both.</summary>
    IReadOnlyList<string> Reasons { get; }
}
