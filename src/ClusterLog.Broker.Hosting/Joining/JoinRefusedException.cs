namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>A member does not let this broker join, and asking again is of no use; the message says why.</summary>
internal sealed class JoinRefusedException : Exception
{
    public JoinRefusedException(string message)
        : base(message)
    {
    }
}
