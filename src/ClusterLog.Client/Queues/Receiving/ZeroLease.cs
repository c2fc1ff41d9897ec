using ClusterLog.Protocol;

namespace ClusterLog.Client.Queues;

/// <summary>A lease that is over as soon as it is given. Its token counts until the record is received again; nobody extends it.</summary>
internal static class ZeroLease
{
    /// <summary>Why handlers cannot have one, and what to do.</summary>
    public const string Advice =
        "With a zero lease, every handler would get the same record. Set a longer WorkerOptions.Lease, "
        + "or use OpenWorker without Prefetch.";

    /// <summary>Until somebody takes it, its record waits in the client as if the lease were so long.</summary>
    public static TimeSpan WaitingLength { get; } = TimeSpan.FromSeconds(3);

    /// <summary>Whether a lease is one: brokers count whole milliseconds, and give 1 for 0.</summary>
    public static bool Is(TimeSpan length) => length < TimeSpan.FromMilliseconds(2);

    /// <summary>What ends the handlers of a subscription that gives such leases.</summary>
    public static ClusterLogException Refuse(string subscription) =>
        new(ErrorCode.InvalidArgument, $"Subscription '{subscription}' has a lease of 0. {Advice}");
}
