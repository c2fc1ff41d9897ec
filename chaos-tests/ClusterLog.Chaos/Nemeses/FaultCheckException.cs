namespace ClusterLog.Chaos.Nemeses;

/// <summary>Something that must work during a fault did not. The run continues, but fails.</summary>
internal sealed class FaultCheckException(string message, Exception? cause = null) : Exception(message, cause);
